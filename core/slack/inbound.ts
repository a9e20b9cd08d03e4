import type { ModalView } from '../engine/format/block-kit.ts';

/**
 * A request as it arrived, so that the function that handles it can verify the signature again. Slack signs it, or a
 * person's AWS credentials on the command line (lambdas/slack/caller.ts).
 */
export interface SignedRequest {
  /** The raw body, as signed. */
  readonly body: string;
  /** Header `x-slack-request-timestamp`, Unix seconds. */
  readonly timestamp: string;
  /** Header `x-slack-signature`, or `authorization`. */
  readonly signature: string;
  /** The session token of temporary AWS credentials. */
  readonly sessionToken?: string;
}

/** Returns whether a button needs words, so that `command` fills its dialog. */
export const opensInputModal = (actionId: string): boolean => actionId.startsWith('modal:');

/** Returns whether `command` handles a button, with a dialog or at once. Every other button goes straight to `approve`. */
export const isCommandAction = (actionId: string): boolean => opensInputModal(actionId) || actionId.startsWith('run:');

/** Choices that count only from a confirmation. `approve` builds it from the ledger, and only it contains the nonce. */
const CHOICES_NEEDING_CONFIRMATION = ['approve', 'approve-alone', 'retry', 'skip'] as const;
export type ChoiceNeedingConfirmation = (typeof CHOICES_NEEDING_CONFIRMATION)[number];
export const needsConfirmationModal = (choice: string): choice is ChoiceNeedingConfirmation =>
  CHOICES_NEEDING_CONFIRMATION.some((candidate) => candidate === choice);

/** Returns whether the choice is about a paused step. The others are about a round, or the whole operation. */
export const isStepChoice = (choice: string): boolean => choice === 'retry' || choice === 'skip';

/**
 * Dialogs whose submission is a vote. The receiver sends it straight to `approve`. All other dialogs request an
 * operation.
 */
export const CONFIRM_MODAL = 'confirm';
export const REASON_MODAL = 'reason';
export const isVoteModal = (callbackId: string): boolean => callbackId === CONFIRM_MODAL || callbackId === REASON_MODAL;

/** Asks for a command's application. Its plan takes longer than Slack waits, so the submission is passed on as a command. */
export const PICKER_MODAL = 'picker';

/**
 * Answers a submission that lost the race for the lock, before the winner's confirmation exists. Slack would not wait for
 * that, so the receiver passes the submission on again, as a command that fills this dialog.
 */
export const JOINING_MODAL = 'joining';

/**
 * The requests that the receiver passes on. Muster trusts only the ids in them, and renders everything else from the
 * ledger.
 */
export type InboundRequest =
  | {
      /** A slash command, or an event (events.ts), which only `command` takes; invoked asynchronously. */
      readonly kind: 'command' | 'event';
      readonly signed: SignedRequest;
      /** The modal that the receiver opened as a loading view (`promote` only). Undefined if views.open failed. */
      readonly viewId?: string;
    }
  | {
      /** A button, for `command` (`isCommandAction`) or `approve`; invoked asynchronously. */
      readonly kind: 'action';
      readonly signed: SignedRequest;
      /** A modal that the receiver opened as a loading view because the button needs words or a confirmation. */
      readonly viewId?: string;
    }
  | {
      /** A submitted dialog. It is invoked synchronously, because the answer must contain field errors. */
      readonly kind: 'submission';
      readonly signed: SignedRequest;
    };

/**
 * The answer to a `submission`, which is the body that Slack gets. `null` closes the dialog, and `update` replaces it.
 */
export type SubmissionResponse =
  | null
  | { readonly response_action: 'errors'; readonly errors: Readonly<Record<string, string>> }
  | { readonly response_action: 'update'; readonly view: ModalView };

/** Everything that Slack would show, for a person on the command line. */
export interface CliResponse {
  /** The last state of the dialog, either to fill in and submit, or only to read. */
  readonly view?: ModalView;
  /** Slack's mrkdwn, in the order in which it was said. */
  readonly said: readonly string[];
  /** The data of a command that only reads. */
  readonly data?: object;
  /** To a submission. */
  readonly answer: SubmissionResponse;
}

/** The content of a reminder's buttons and their dialogs. Muster reads everything else from the ledger again. */
export interface ReminderIds {
  /** The application. */
  readonly reminder: string;
  /** The last rehearsal that had passed when it was sent. Null if there was none. */
  readonly after: string | null;
}
