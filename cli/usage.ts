import { getLayout, type Layout, printNote, wrapText } from '../client/layout.ts';
import {
  findRegionPairProblem,
  findStandbyRegionProblem,
  REGION_PATTERN,
  REGIONS,
} from '../core/base/config/regions.ts';
import type { Mode } from '../core/base/mode.ts';
import { findNearestWord } from '../core/base/nearest.ts';
import { TemplateLimitError } from '../infra/limits.ts';

/** An error that the user can fix. `todo` gives the fix. Without it, the output points to `--help`. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  readonly todo: string | undefined;
  constructor(message: string, todo?: string) {
    super(message);
    this.todo = todo;
  }
}

const NO_BREAK_SPACE = '\u00a0';

/** Prints a help text, in which each paragraph and each option is one line. */
export const printHelp = (help: string): void => console.log(wrapHelp(help, getLayout(process.stdout)));

export const wrapHelp = (help: string, layout: Pick<Layout, 'width'>): string =>
  help
    .split('\n')
    .map((line) => {
      if (!/^(usage:| {6}) muster /.test(line)) return wrapText(line, layout, /^ +(?!.* {2})/.exec(line)?.[0].length);
      // Nobody copies a synopsis, so unlike a command it may break between its options.
      const synopsis = line.replace(/(?<=muster|--[a-z-]+) (?![-[(|])|(?<=muster) /g, NO_BREAK_SPACE);
      return wrapText(synopsis, layout, 'usage:   '.length).replaceAll(NO_BREAK_SPACE, ' ');
    })
    .join('\n');

/** Runs a command. Prints an error that the user can fix without a stack trace, and returns exit status 2 for it. */
export async function runWithUsageErrors(command: string, usage: string, run: () => Promise<number>): Promise<number> {
  try {
    return await run();
  } catch (error) {
    const problem = describeUserError(error);
    if (problem === undefined) throw error;
    return printUsageError(command, usage, problem, error instanceof UsageError ? error.todo : undefined);
  }
}

/** Prints what is wrong and what to do, one line each, so that a typing error needs no manual. Returns the exit status. */
function printUsageError(command: string, usage: string, problem: string, todo: string | undefined): number {
  const suggestion = suggestFlag(problem, usage);
  // Remove Node's general hints on positional arguments.
  const shortProblem = problem.replace(
    /((?:Unknown option|Unexpected argument) '[^']+')\. (?:To specify|This command) .*/s,
    '$1',
  );
  printNote(`muster ${command}: ${shortProblem}${suggestion ? `; did you mean '${suggestion}'?` : ''}`);
  printNote(todo ?? `'npx --no-install muster ${command} --help' shows its options.`);
  return 2;
}

/** Returns the flag that the user may have misspelt, or forgotten before a configuration file. */
function suggestFlag(problem: string, usage: string): string | undefined {
  const flags = [...new Set(usage.match(/(?<!npx )--[a-z][a-z-]*/g))];
  const [, unknownFlag] = /^Unknown option '(--[^']+)'/.exec(problem) ?? [];
  if (unknownFlag !== undefined) return findNearestWord(unknownFlag, flags);

  const [, file] = /^Unexpected argument '([^']+\.(?:ya?ml|json))'/i.exec(problem) ?? [];
  return file !== undefined && flags.includes('--config') ? `--config ${file}` : undefined;
}

/** Returns a message if the user can fix the error. Recognizes `parseArgs` and file system errors by their `code`. */
function describeUserError(error: unknown): string | undefined {
  if (error instanceof UsageError || error instanceof TemplateLimitError) return error.message;
  const { code, message, path } = (error ?? {}) as { code?: unknown; message?: string; path?: string };
  if (typeof code !== 'string') return undefined;
  // `path` is missing if the error came from an already open file descriptor.
  const problem = FILE_ERROR_TEXTS[code] ?? (path === undefined ? undefined : `cannot be used (${code})`);
  if (problem !== undefined) return `${path ?? 'what you named'} ${problem}`;
  return code.startsWith('ERR_PARSE_ARGS') ? message : undefined;
}

const FILE_ERROR_TEXTS: Readonly<Record<string, string>> = {
  ENOENT: 'is not there',
  ENOTDIR: 'is not there: a file is where its folder should be',
  EISDIR: 'is a folder, not a file',
  EACCES: 'may not be read or written by you',
  EPERM: 'may not be changed by you',
  EROFS: 'cannot be written: that disk is read-only',
  EEXIST: 'is there already, and stays as it is',
  ENOSPC: 'cannot be written: the disk is full',
};

export interface RegionPair {
  readonly home: string;
  readonly standby: string;
}

/** Validates `--home` and `--standby` by the same rules as `muster.yaml`. Throws UsageError. */
export function requireRegionPair(
  home: string | undefined,
  standby: string | undefined,
  canBeUnknown = false,
): RegionPair {
  const pair = {
    home: requireKnownRegion('home', home, canBeUnknown),
    standby: requireKnownRegion('standby', standby, canBeUnknown),
  };
  if (pair.home === pair.standby) {
    throw new UsageError(
      `--home and --standby are both '${pair.home}': a standby in the lost region would be lost with it`,
    );
  }
  const standbyProblem = findStandbyRegionProblem(pair.standby);
  if (standbyProblem !== undefined)
    throw new UsageError(`--standby '${pair.standby}': choose another region. ${standbyProblem}`);
  const pairProblem = findRegionPairProblem(pair.home, pair.standby);
  if (pairProblem !== undefined)
    throw new UsageError(`--home '${pair.home}' and --standby '${pair.standby}': ${pairProblem}`);
  return pair;
}

/** Validates a region name. With `canBeUnknown`, accepts any well-formed name, for new regions. Throws UsageError. */
export function requireKnownRegion(flag: 'home' | 'standby', name: string | undefined, canBeUnknown = false): string {
  if (name === undefined || name === '')
    throw new UsageError(`--${flag} is missing: name a region, such as 'us-west-2'`);
  const isWellFormed = REGION_PATTERN.test(name);
  if (REGIONS.includes(name) || (canBeUnknown && isWellFormed)) return name;
  const suggestion = findNearestWord(name, REGIONS);
  const hint = suggestion === undefined ? '' : `; did you mean '${suggestion}'?`;
  const anyRegionHint = isWellFormed ? ' If AWS has it by now, add --any-region.' : '';
  throw new UsageError(`--${flag} '${name}' is no AWS region that Muster knows${hint}${anyRegionHint}`);
}

/** Parses an HTTP or HTTPS URL, or throws UsageError. `source` names the flag or variable in the error message. */
export function requireWebUrl(source: string, text: string, example: string): URL {
  // Check the scheme explicitly, because `localhost:4567` parses as a URL with the scheme `localhost`.
  if (/^\s*https?:\/\//i.test(text) && URL.canParse(text)) return new URL(text);
  throw new UsageError(`${source} '${text}' is not a URL: write it like ${example}`);
}

export function requireMode(text: string): Mode {
  if (text === 'observe' || text === 'drill' || text === 'move') return text;
  throw new UsageError(`--mode '${text}': write 'observe', 'drill' or 'move'`);
}
