import {
  actions,
  type Block,
  type Button,
  escapeEntities,
  packLines,
  SLACK_LIMITS,
  unfoldedSection,
} from '../wording/block-kit.ts';

/**
 * The answer of a command that only reads. It is the same in Slack, in a terminal and as JSON. `data` is for programs:
 * names contain their units, times are UTC ISO 8601, and an unknown value is null or says why. `text` is Slack's mrkdwn
 * with at most 40,000 characters, and begins with the answer.
 */
export interface QueryResult<Data extends object = object> {
  readonly data: Data;
  readonly text: string;
  /** Fields that a document or a terminal shows in addition to `data`. The JSON output leaves them out. */
  readonly appendix?: object;
  /** Replaces `text` in a terminal. Set it if the answer has a table, which only the terminal can fit to its width. */
  readonly parts?: readonly AnswerPart[];
  /** A shorter text, for a person who has just read the result before this one. Empty if nothing is new to them. */
  readonly updateText?: string;
  /** The buttons that Slack shows below the text. */
  readonly buttons?: readonly Button[];
  /** Replaces `text` in Slack. Set it if `text` names commands for which Slack shows buttons. */
  readonly slackText?: string;
  /** What Slack shows above the buttons, in place of the text. The text remains for notifications, and as a fallback. */
  readonly blocks?: readonly Block[];
  /** What Slack shows in place of `updateText` and the buttons. */
  readonly updateBlocks?: readonly Block[];
}

/** Whole lines of mrkdwn, or a table of plain text whose first row has the headings. */
export type AnswerPart = string | { readonly rows: readonly (readonly string[])[] };

/** Returns the parts as mrkdwn, for the answer's `text`. */
export const formatAnswerParts = (parts: readonly AnswerPart[]): string =>
  parts
    .flatMap((part) => (typeof part === 'string' ? part : part.rows.map((row) => escapeEntities(row.join(' | ')))))
    .join('\n');

export const renderAnswerBlocks = (
  text: string,
  buttons: readonly Button[],
  blocks?: readonly Block[],
): readonly Block[] => [
  ...(blocks ?? packLines(text.split('\n'), SLACK_LIMITS.section).map(unfoldedSection)),
  ...actions(buttons),
];

/**
 * The result of a yes-or-no command, such as `may-deploy`. The CLI also returns the answer as its exit status, for
 * pipelines.
 */
export interface YesOrNoData {
  readonly answer: 'yes' | 'no';
}

export const isNegativeAnswer = (data: object | undefined): boolean =>
  data !== undefined && 'answer' in data && data.answer === 'no';
