/**
 * The AWS SDK warns that its future versions will need a newer Node. Muster bundles one fixed version of it, so people can
 * do nothing with that warning. `engines` in package.json names the Node that Muster needs.
 */
export function hideSdkWarning(): void {
  const emit = process.emitWarning as (...args: unknown[]) => void;
  process.emitWarning = (...args: unknown[]): void => {
    if (!String(args[0]).startsWith('NodeVersionSupportWarning: ')) emit.apply(process, args);
  };
}
