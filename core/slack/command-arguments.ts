import { REGION_PATTERN } from '../base/config/regions.ts';
import { parseOperationKind } from '../base/kinds.ts';
import { matchTypedName, normalizeTypedName } from '../base/name-matching.ts';
import { findNearestWord } from '../base/nearest.ts';
import { type Refusal, refuse } from '../base/refusals.ts';
import type { Result } from '../base/result.ts';

/** The words that were typed after a command's name. */
export interface CommandInput {
  readonly command: string;
  readonly words: readonly string[];
  /** The configured names. */
  readonly applications: readonly string[];
}

/** The words of one command -> what they mean, or why they mean nothing. */
export type ArgumentParser<Args extends object> = (input: CommandInput) => Result<Args, Refusal>;

const accept = <Args extends object>(value: Args) => ({ ok: true, value }) as const;
const reject = (failure: Refusal) => ({ ok: false, failure }) as const;

export const parseHelpTopic: ArgumentParser<{ readonly topic: string | undefined }> = ({
  command,
  words: [topic, extraWord],
}) =>
  extraWord === undefined
    ? accept({ topic: topic && normalizeTypedName(topic) })
    : reject(refuseExtraArgument(command, extraWord));

export const parseOptionalApplication: ArgumentParser<{ readonly application: string | undefined }> = (input) => {
  const [application, extraWord] = input.words;
  if (extraWord !== undefined) return reject(refuseExtraArgument(input.command, extraWord));
  if (application === undefined) return accept({ application });
  const match = matchTypedName(application, input.applications);
  return match === undefined
    ? reject(refuseUnknownApplication(application, input.applications))
    : accept({ application: match });
};

/** One application. Its name may be left out if there is only one. */
export const parseOneApplication: ArgumentParser<{ readonly application: string }> = (input) => {
  const result = parseOptionalApplication(input);
  if (!result.ok) return result;
  const { command, applications } = input;
  const [firstApp = '', ...otherApps] = applications;
  if (result.value.application !== undefined) return accept({ application: result.value.application });
  return otherApps.length === 0
    ? accept({ application: firstApp })
    : reject(refuse('application-missing', { command, known: applications.join(', ') }));
};

/**
 * One application, with or without its details, or a page of all applications. Names begin with a letter, so a number
 * is a page.
 */
export const parseApplicationOrPage: ArgumentParser<{
  readonly application: string | undefined;
  readonly page?: number;
  readonly details?: true;
}> = (input) => {
  const { applications, words } = input;
  const [firstWord = '', ...extraWords] = words;
  const page = normalizeTypedName(firstWord);
  if (/^\d{1,4}$/.test(page) && extraWords.length === 0) return accept({ application: undefined, page: Number(page) });
  const pagedApp = /^\d{1,4}$/.test(extraWords.join(' ')) ? matchTypedName(firstWord, applications) : undefined;
  if (pagedApp !== undefined) return accept({ application: pagedApp, page: Number(extraWords[0]) });
  const wantsDetails =
    normalizeTypedName(words.at(-1) ?? '') === 'details' && matchTypedName('details', applications) === undefined;
  const result = parseOptionalApplication(wantsDetails ? { ...input, words: words.slice(0, -1) } : input);
  return result.ok && wantsDetails ? accept({ ...result.value, details: true }) : result;
};

/** An application, and a page of its list. All applications together have one page. */
export const parseApplicationAndPage: ArgumentParser<{
  readonly application: string | undefined;
  readonly page: number;
}> = (input) => {
  const { applications, command, words } = input;
  const lastWord = normalizeTypedName(words.at(-1) ?? '');
  const isPage = /^[1-9]\d{0,5}$/.test(lastWord);
  const result = parseOptionalApplication({ ...input, words: isPage ? words.slice(0, -1) : words });
  if (!result.ok) return result;
  const [firstApp, ...otherApps] = applications;
  const application = result.value.application ?? (otherApps.length === 0 ? firstApp : undefined);
  if (application !== undefined) return accept({ application, page: isPage ? Number(lastWord) : 1 });
  return isPage
    ? reject(refuse('application-missing', { command, known: applications.join(', ') }))
    : accept({ application, page: 1 });
};

/** With one application its name may be left out, but a near miss of that name is a typo, not a reason. */
export const parseApplicationAndReason: ArgumentParser<{ readonly application: string; readonly reason: string }> = (
  input,
) => {
  const { command, words, applications } = input;
  const [firstWord, ...otherWords] = words;
  const soleApp = applications.length === 1 ? applications[0] : undefined;
  if (firstWord === undefined) {
    return soleApp === undefined
      ? reject(refuse('application-missing', { command, known: applications.join(', ') }))
      : accept({ application: soleApp, reason: '' });
  }
  const match = matchTypedName(firstWord, applications);
  if (match !== undefined) return accept({ application: match, reason: otherWords.join(' ') });
  return soleApp !== undefined && otherWords.length > 0 && findNearestWord(firstWord, [soleApp]) === undefined
    ? accept({ application: soleApp, reason: words.join(' ') })
    : reject(refuseUnknownApplication(firstWord, applications));
};

/** `[application] <region> [reason]`. `region` is '' if it is missing: the handler knows the application's regions, and names them. */
export const parseApplicationAndRegion: ArgumentParser<{
  readonly application: string;
  readonly region: string;
  readonly reason: string;
}> = (input) => {
  const { applications, words } = input;
  const [firstWord = ''] = words;
  const omitsApplication =
    applications.length === 1 &&
    matchTypedName(firstWord, applications) === undefined &&
    REGION_PATTERN.test(normalizeTypedName(firstWord));
  const [application, ...otherWords] = omitsApplication ? [...applications, ...words] : words;
  // Any other word begins the reason, which refuses a flag or a second application.
  const hasRegion = REGION_PATTERN.test(normalizeTypedName(otherWords[0] ?? ''));
  const [region = '', ...reasonWords] = hasRegion ? otherWords : ['', ...otherWords];
  const parsed = parseOneApplication({ ...input, words: application === undefined ? [] : [application] });
  return parsed.ok
    ? accept({ ...parsed.value, region: normalizeTypedName(region), reason: reasonWords.join(' ') })
    : parsed;
};

/** The default moves no users. Its word is released and still accepted, but no text shows it. */
export const DRILL_MODES = ['rehearsal', 'live'] as const;

/** `[application] [rehearsal|live] [reason]`. The application is read as for every command that takes a reason. */
export const parseDrillArguments: ArgumentParser<{
  readonly application: string;
  readonly drill: (typeof DRILL_MODES)[number];
  readonly reason: string;
}> = (input) => {
  const [firstWord = '', ...otherWords] = input.words;
  const impliedApplication = input.applications.length === 1 ? input.applications : [];
  const startsWithMode =
    matchDrillMode(firstWord) !== undefined ||
    (otherWords.length === 0 && findNearestWord(normalizeTypedName(firstWord), DRILL_MODES) !== undefined);
  const omitsApplication = matchTypedName(firstWord, input.applications) === undefined && startsWithMode;
  const parsed = parseApplicationAndReason(
    omitsApplication ? { ...input, words: [...impliedApplication, firstWord, ...otherWords] } : input,
  );
  if (!parsed.ok) return parsed;
  const { application, reason } = parsed.value;
  const [word = '', ...reasonWords] = reason.split(' ');
  const drillMode = matchDrillMode(word);
  const suggestion = drillMode === undefined ? findNearestWord(normalizeTypedName(word), DRILL_MODES) : undefined;
  if (suggestion !== undefined)
    return reject(
      refuse('drill-unclear', {
        word: sanitizeWord(word),
        near: suggestion,
        application,
        reason: sanitizeWord(reason),
      }),
    );
  return accept({
    application,
    drill: drillMode ?? 'rehearsal',
    reason: drillMode === undefined ? reason : reasonWords.join(' '),
  });
};

export const matchDrillMode = (word: string): (typeof DRILL_MODES)[number] | undefined =>
  DRILL_MODES.find((mode) => mode === normalizeTypedName(word));

/**
 * `personName` is a person's name as the caller typed it, or '' if there is none. With one application, every word belongs
 * to the name.
 */
export const parseApplicationAndPerson: ArgumentParser<{
  readonly application: string;
  readonly personName: string;
}> = (input) => {
  const [firstWord = '', ...otherWords] = input.words;
  const [firstApp, ...otherApps] = input.applications;
  if (firstApp !== undefined && otherApps.length === 0 && matchTypedName(firstWord, [firstApp]) === undefined)
    return accept({ application: firstApp, personName: input.words.join(' ') });
  const result = parseApplicationAndReason(input);
  return result.ok ? accept({ application: result.value.application, personName: otherWords.join(' ') }) : result;
};

export const parseApplicationAndFollowUp: ArgumentParser<{
  readonly application: string;
  readonly followUpKind: string;
}> = (input) => {
  const result = parseApplicationAndPerson(input);
  return result.ok ? accept({ application: result.value.application, followUpKind: result.value.personName }) : result;
};

export interface OperationAndReason {
  /** By its id. */
  readonly operation?: string;
  /** By the application that it holds. If both are left out, it is the one that runs. */
  readonly running?: string;
  readonly reason: string;
}

/**
 * Reads what to stop, and why. The caller need not copy an id, nor name the only application. With one application,
 * every other word belongs to the reason.
 */
export const parseOperationAndReason: ArgumentParser<OperationAndReason> = (input) => {
  const { applications, words } = input;
  const [firstWord = '', ...otherWords] = words;
  const reason = otherWords.join(' ');
  const namedApplication = matchTypedName(firstWord, applications);
  if (namedApplication !== undefined) return accept({ running: namedApplication, reason });
  const operation = normalizeTypedName(firstWord);
  if (canBeOperationId(operation) && parseOperationKind(operation) !== undefined) return accept({ operation, reason });
  const [firstApp, ...otherApps] = applications;
  if (firstApp !== undefined && otherApps.length === 0) return accept({ running: firstApp, reason: words.join(' ') });
  return firstWord === '' ? accept({ reason }) : reject(refuseUnknownApplication(firstWord, applications));
};

/** An operation by its id, or the newest one of an application. With one application, the caller need not name it. */
const parseOperationSelector: ArgumentParser<OperationSelector> = (input) => {
  const { applications, command, words } = input;
  const [firstWord, extraWord] = words;
  if (extraWord !== undefined) return reject(refuseExtraArgument(command, extraWord));
  const operation = normalizeTypedName(firstWord ?? '');
  if (canBeOperationId(operation) && parseOperationKind(operation) !== undefined) return accept({ operation });
  const [firstApp, ...otherApps] = applications;
  const newestOfApp =
    firstWord === undefined && otherApps.length === 0 ? firstApp : matchTypedName(firstWord ?? '', applications);
  if (newestOfApp !== undefined) return accept({ newestOfApp });
  return firstWord === undefined
    ? reject(refuse('application-missing', { command, known: applications.join(', ') }))
    : reject(refuseUnknownApplication(firstWord, applications));
};

/** Without a word, it means the newest operation of any application. */
export const parseReportArguments: ArgumentParser<OperationSelector> = (input) =>
  input.words.length === 0 && input.applications.length > 1 ? accept({}) : parseOperationSelector(input);

interface OperationSelector {
  readonly operation?: string;
  readonly newestOfApp?: string;
}

/**
 * Reads the same, and how much of it was already shown, as an earlier answer says. Then only later events are shown.
 */
export const parseWatchArguments: ArgumentParser<OperationSelector & { readonly upTo?: string }> = (input) => {
  const upTo = input.words.at(-1) ?? '';
  if (!/^\d{1,6}\/\d{1,6}$/.test(upTo)) return parseOperationSelector(input);
  const parsed = parseOperationSelector({ ...input, words: input.words.slice(0, -1) });
  return parsed.ok ? accept({ ...parsed.value, upTo }) : parsed;
};

/**
 * Returns whether the word can be an operation's id. Ids are short and plain, and other words cost no read of the
 * ledger.
 */
export const canBeOperationId = (word: string): boolean => /^[a-z0-9][a-z0-9-]{0,119}$/.test(word);

/** Returns a typed word in a form that is safe to show: short, and without backticks. */
export const sanitizeWord = (word: string): string =>
  (word.length > 40 ? `${word.slice(0, 37)}...` : word).replaceAll('`', "'");

const refuseExtraArgument = (command: string, word: string): Refusal =>
  refuse('too-many-words', { command, word: sanitizeWord(word) });

function refuseUnknownApplication(word: string, applications: readonly string[]): Refusal {
  const suggestion = findNearestWord(word, applications);
  return refuse('unknown-application', {
    word: sanitizeWord(word),
    nearest: suggestion === undefined ? '' : ` Did you mean \`${suggestion}\`?`,
    known: applications.join(', '),
  });
}
