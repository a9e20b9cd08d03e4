import { parseOperationKind } from './kinds.ts';

/** Returns the application that an operation's id names, or undefined if the text is no such id. */
export function parseApplicationName(id: string): string | undefined {
  const kind = parseOperationKind(id);
  return kind && /^-(.+)-\d{8}-\d{4}-[0-9a-f]{4}$/.exec(id.slice(kind.length))?.[1];
}
