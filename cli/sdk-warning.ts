/**
 * The AWS SDK warns of an old Node in eight lines, and every copy of it warns again. `muster` prints the first sentences,
 * once, on one line.
 */
export function shortenSdkWarning(): void {
  const emit = process.emitWarning as (...args: unknown[]) => void;
  let wasPrinted = false;
  process.emitWarning = (...args: unknown[]): void => {
    const [, text] = /^NodeVersionSupportWarning: ([\s\S]*?)(\n\n|$)/.exec(String(args[0])) ?? [];
    if (text === undefined) emit.apply(process, args);
    else if (!wasPrinted) console.error(`muster: ${text.replaceAll('\n', ' ')}`);
    wasPrinted ||= text !== undefined;
  };
}
