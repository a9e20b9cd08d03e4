/**
 * What a terminal shows of an operation or a group, in mrkdwn. The answer to `watch` has it as its appendix, so `--json`
 * leaves it out.
 */
export interface WatchScreen {
  /** What happened since the last answer, oldest first. */
  readonly events: readonly ScreenEvent[];
  /** Sentences that hold now. A terminal prints each when it begins to hold. */
  readonly notices: readonly string[];
  /** The titles of the running steps, for output that has no progress line. */
  readonly steps: readonly string[];
  /** The text of the progress line. */
  readonly progress: string;
  readonly decisions: readonly ScreenDecision[];
  readonly end?: ScreenEnd;
}

export interface ScreenEvent {
  readonly at: string;
  readonly text: string;
  /** The lines below the text, such as a plan or commands. */
  readonly details: readonly string[];
  /** The round of approval whose plan is in `details`. */
  readonly round?: number;
}

/** A terminal colours only `label`, which never holds a person's text. */
export interface Verdict {
  readonly label: string;
  readonly text: string;
}

/** A question that waits for people. */
export interface ScreenDecision {
  /** Stays the same for as long as the question is open. */
  readonly key: string;
  /** The round, if the question is an approval. */
  readonly round?: number;
  readonly facts: readonly string[];
  readonly verdict: Verdict;
  /** The answers, each with its command. */
  readonly choices: readonly string[];
}

export interface ScreenEnd {
  /** The lines above the verdict. */
  readonly details: readonly string[];
  readonly verdict: Verdict;
  readonly result: readonly string[];
  /** Most dangerous first. */
  readonly toDos: readonly string[];
}
