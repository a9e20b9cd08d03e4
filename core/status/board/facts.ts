import type { Day } from '../../base/calendar.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import type { OperationKind } from '../../base/kinds.ts';
import type { Verdict } from '../../events/verdict.ts';
import { BACK_BY_HAND_TEXT } from '../../evidence/verdict/back-by-hand.ts';
import type { FollowUp } from '../../flows/follow-ups.ts';
import { type NextMove, pickByMove } from '../../plan/assessment/next-move.ts';
import { capitalize } from '../../wording/text.ts';
import type { ApplicationStatus } from '../data.ts';

/** Sentences in mrkdwn, worst first. `false` and `undefined` stand for those that do not apply. */
type Sentences = readonly (string | false | undefined)[];

export interface BoardOperation {
  readonly kind: OperationKind;
  /** What the operation is doing or waiting for, in plain text. */
  readonly phase: string;
  readonly needsPeople: boolean;
  readonly isApproved: boolean;
  readonly startedStepCount: number;
  readonly url: string | undefined;
  /** The group whose request includes this operation. */
  readonly group: string | undefined;
  /** What people type after `approve`, if one approval answers for the whole group. */
  readonly groupTarget?: string | undefined;
}

/**
 * What the board needs of one application. A status supplies it from its checks, and the Home tab from the ledger. No
 * fact is optional, so that a new one reaches both.
 */
export interface BoardFacts {
  readonly application: string;
  readonly app: ApplicationConfig;
  /** Undefined if there is no current observation. */
  readonly users: ApplicationStatus['users'] | undefined;
  /** The region to which all users are sent, if it is known. */
  readonly routedTo: string | undefined;
  readonly home: 'answers' | 'parts fail' | 'no answer' | 'unknown';
  /** The application runs in the standby, and no running operation can move it. */
  readonly isAway: boolean;
  readonly lacksReplica: boolean;
  /** `pending`: nothing is known to fail, but the verdict waits for the second check. */
  readonly verdict: Verdict | 'pending';
  readonly next: NextMove;
  /** Why Muster may advise staying at home, in plain text. The board then offers no promote for an outage. */
  readonly stayReason: string | undefined;
  /** Advises against a move that served users do not need. */
  readonly stayAdvice: string | undefined;
  readonly mayRollbackHelp: boolean;
  readonly operation: BoardOperation | undefined;
  /** The split-brain warning, in plain text. */
  readonly twoWriters: string | undefined;
  /** What keeps Muster from offering a move. A row shows it before anything else. */
  readonly blockers: Sentences;
  /** What people must repair or know. Any of them keeps the application out of the quiet ones. */
  readonly faults: Sentences;
  readonly followUps: readonly FollowUp[];
  /** The drill that is due. Only the Home tab reads the schedule. */
  readonly drill: { readonly due: Day; readonly today: Day } | undefined;
  readonly isLocked: boolean;
  readonly isMuted: boolean;
  readonly isArmedOnHold: boolean;
}

export const DISPUTE_TEXT = '*Muster cannot tell which database has the newest data.* Delete nothing.';

export const formatUnfenced = (region: string): string => `${region} is not confirmed to be stopped.`;

export const formatRoutedNowhere = ({ obstacle }: NextMove, standby: string): string | undefined =>
  obstacle === 'routed-nowhere' ? `${standby} works, so check the routing.` : undefined;

/** Returns the sentence about an application that is back by hand, unless its home fails. */
export const formatBackByHand = ({ move, prevented }: NextMove, isBackByHand: boolean): string | undefined =>
  isBackByHand ? pickByMove(move ?? prevented, { failback: `${capitalize(BACK_BY_HAND_TEXT)}.` }) : undefined;

export const formatMovedByHand = (home: string): string =>
  `*People moved it by hand, so Muster stops nothing in ${home}.*`;
