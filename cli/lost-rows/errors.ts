/** Ends the comparison with exit status 1, and without a file. `todo` is the next action. */
export class ComparisonError extends Error {
  readonly todo: string;
  constructor(message: string, todo: string) {
    super(message);
    this.todo = todo;
  }
}

/** A server refused one query, and its connection still works. */
export class QueryError extends ComparisonError {}
