/**
 * The operation id that is added to each log entry, so that one query finds all entries of an operation. Lambda's JSON
 * format adds the time, level and request id (Lambda developer guide, "Log formats").
 */
let currentOperation: string | undefined;

/** Sets the operation id for later log entries. Pass undefined if the invocation handles none, or several. */
export function setLogOperation(operation: string | undefined): void {
  currentOperation = operation;
}

export const logInfo = (text: string, fields: object = {}): void => console.info(createLogEntry(text, fields));
export const logError = (text: string, fields: object = {}): void => console.error(createLogEntry(text, fields));

const createLogEntry = (text: string, fields: object): object => ({
  ...(currentOperation === undefined ? {} : { operation: currentOperation }),
  text,
  ...fields,
});
