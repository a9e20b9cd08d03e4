/**
 * The answer of a command that only reads. It is the same in Slack, in a terminal and as JSON. `data` is for programs:
 * names contain their units, times are UTC ISO 8601, and an unknown value is null or says why. `text` is Slack's mrkdwn
 * with at most 40,000 characters, and begins with the answer.
 */
export interface QueryResult<Data extends object = object> {
  readonly data: Data;
  readonly text: string;
  /** A shorter text, for a person who has just read the result before this one. */
  readonly updateText?: string;
}

/** The data of a question. The command line also returns the answer as its exit status, for pipelines. */
export interface YesOrNoData {
  readonly answer: 'yes' | 'no';
}

export const isNegativeAnswer = (data: object | undefined): boolean =>
  data !== undefined && 'answer' in data && data.answer === 'no';
