/**
 * The operation in the lines of the function's log. Lambda's JSON format adds time, level and request id (Lambda
 * developer guide, "Log formats"). With the operation, one query finds all lines about it.
 */
let currentOperation: string | undefined;

/** Sets the operation that this invocation works on. Undefined if it is no single one. */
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
