/** Splits the names that deployment tools generate, and compares them across regions. */
import { toNameStem } from '../../core/base/name-stem.ts';
import { replacePlaces } from './region-places.ts';

/** A name without its generated ending. A handwritten name is all `base`. */
export interface ParsedName {
  readonly base: string;
  readonly ending?: {
    readonly format: EndingFormat;
    /** False if a person could have written it, such as `OrderService` or `2024001`. */
    readonly isRandom: boolean;
  };
}
type EndingFormat = keyof typeof ENDING_PATTERNS;

/** The first group of each pattern is the base, and the second is the ending. */
const ENDING_PATTERNS = {
  /** `shop-prod-Cluster-P5ZEjoCy6rgK`: stack, logical id and ending. The CDK, SAM, Serverless and Copilot use it too. */
  cloudformation: /^(.+-[A-Za-z\d]+)-([A-Za-z\d]{12,13})(?:\.fifo)?$/,
  /** `shop-production-MainCluster-zdnxmsvf`. Words such as `database` fit the ending, so the type must precede it. */
  sst: /^(.+-[A-Z]\w*(?:Cluster|Rule|Schedule|Function|Queue|Table)|[\w-]*\w[Ll]oad[Bb]alancer)-([a-fhkmnor-xz]{8})(?:\.fifo)?$/,
  /** Terraform's `name_prefix` is followed by a time and a counter. */
  terraform: /^(.+?)-?(20\d{16}[\da-f]{8})$/,
  /** Pulumi's `orders-f0c026f`, and the hashes of other tools. Such a name need not contain its stage. */
  hex: /^(.+)-([\da-f]{6,16})(?:\.fifo)?$/,
} as const;

/** Random text seldom has nine characters in numbers and in syllables with a vowel. */
function isReadable(text: string): boolean {
  const words = text.match(/[A-Z]?[a-z]{2,}|\d{3,}/g)?.filter((word) => /[aeiouy\d]/i.test(word)) ?? [];
  return /^[A-Z]+\d?$/.test(text) || words.join('').length >= 9;
}

function isRandomEnding(format: EndingFormat, text: string): boolean {
  if (format === 'cloudformation') return !isReadable(text);
  return format !== 'hex' || (/\d/.test(text) && /[a-f]/.test(text));
}

export function parseName(name: string): ParsedName {
  for (const [format, pattern] of Object.entries(ENDING_PATTERNS) as [EndingFormat, RegExp][]) {
    const [, base, text = ''] = pattern.exec(name) ?? [];
    if (base !== undefined) return { base, ending: { format, isRandom: isRandomEnding(format, text) } };
  }
  return { base: name };
}

/** Returns a name without its ending, unless a person could have written that. */
export function removeEnding(name: string): string {
  const { base, ending } = parseName(name);
  return ending?.isRandom ? base : name;
}

/** Returns the stack in a name of CloudFormation, or the application and stage in one of SST. */
export function findStack(name: string): string | undefined {
  const { base, ending } = parseName(name);
  const hasStack = ending?.format === 'cloudformation' || ending?.format === 'sst';
  return hasStack && ending.isRandom ? /^(.+)-/.exec(base)?.[1] : undefined;
}

/** `ShopUsEast1-web` -> `shop`, `us`, `east`, `1`, `web` */
const splitWords = (name: string): readonly string[] =>
  name
    .replaceAll(/([a-z\d])([A-Z])|(?<=East|West|Central|North|South)()(\d)/g, '$1$3-$2$4')
    .toLowerCase()
    .split(/[^a-z\d]+/)
    .filter(Boolean);

/** How the names of one application begin in each region, such as `shop-prod` and `shop-oregon`. */
export type PrefixPair = readonly [own: string, other: string];

/** Returns the prefixes of two resources that are known to be a pair: their names without the last words that they share. */
export function findPrefixPair(own: string, other: string): PrefixPair {
  const [ownWords = [], otherWords = []] = [own, other].map((name) => [...splitWords(removeEnding(name))]);
  while (ownWords.length > 1 && otherWords.length > 1 && ownWords.at(-1) === otherWords.at(-1)) {
    ownWords.pop();
    otherWords.pop();
  }
  return [ownWords.join('-'), otherWords.join('-')];
}

const TEST_STAGE_PATTERN = /^(staging|stage|stg|dev|development|test|testing|qa|uat|preview|sandbox|demo)\d*$/;
const PRODUCTION_PATTERN = /(^|-)(prod|production|prd)(?=-|$)/;

/** Returns whether only one of two names has the word for a test stage, or each has another. */
export function differInTestStage(own: string, other: string): boolean {
  const findStage = (name: string): string | undefined =>
    splitWords(name).find((word) => TEST_STAGE_PATTERN.test(word));
  return findStage(own) !== findStage(other);
}

export interface NamingContext {
  readonly regions: readonly string[];
  readonly prefixPairs?: readonly PrefixPair[];
  /**
   * Set if names of this kind have a length limit, to which CloudFormation shortens the stack and the logical id.
   * Returns whether two shortened stacks are known to be a pair.
   */
  readonly areShortenedStacksPaired?: (own: string, other: string) => boolean;
  /** Set if something else than the name shows that both resources belong to one application. */
  readonly ignoresStack?: boolean;
}

/** Compares two names without endings, apart from their words for the region and its role. */
function isSameBase(ownName: string, otherName: string, { regions, prefixPairs = [] }: NamingContext): boolean {
  const [own = '', other = ''] = [ownName, otherName].map((name) => splitWords(name).join('-'));
  const toStem = (name: string): string => toNameStem(name, regions);
  if (toStem(own) === toStem(other)) return true;

  // The stage `dr` or `us-west-2` stands in for `production`. A name without any stage does not.
  const replacesProduction = (name: string, production: string): boolean =>
    toStem(name) !== name && toStem(name) === toStem(production.replace(PRODUCTION_PATTERN, ''));
  if (replacesProduction(own, other) || replacesProduction(other, own)) return true;

  return prefixPairs.some(
    ([ownPrefix, otherPrefix]) =>
      `${own}-`.startsWith(`${ownPrefix}-`) &&
      `${other}-`.startsWith(`${otherPrefix}-`) &&
      toStem(own.slice(ownPrefix.length)) === toStem(other.slice(otherPrefix.length)),
  );
}

/** The longest names of rules, schedules and functions (64) and of queues (80). */
const LENGTH_LIMITS = [64, 80];

/** CloudFormation shortens the longer of the stack and the logical id first, and then both. */
function splitStackName(name: string, base: string, context: NamingContext) {
  const idStart = base.lastIndexOf('-') + 1;
  const [stack, id] = [base.slice(0, Math.max(idStart - 1, 0)), base.slice(idStart)];
  const isFull =
    context.areShortenedStacksPaired !== undefined &&
    LENGTH_LIMITS.some((limit) => name.length === limit || name.length === limit - 1);
  return {
    stack,
    id,
    isStackShortened: isFull && stack.length >= id.length - 1,
    isIdShortened: isFull && id.length >= stack.length - 1,
  };
}

/**
 * `same`: the names differ only in their generated endings, and in words for the region or its stack.
 * `similar`: they name the same resource, but perhaps that of another stage.
 */
export type Likeness = 'same' | 'similar' | 'different';

export function compareNames(ownName: string, otherName: string, context: NamingContext): Likeness {
  if (ownName === otherName) return 'same';
  const [own, other] = [parseName(ownName), parseName(otherName)];
  // A random ending may be readable by chance, but hardly two. So one decides for both.
  const format = own.ending?.format;
  const isGenerated = format === other.ending?.format && (own.ending?.isRandom || other.ending?.isRandom);
  if (!isGenerated) {
    const hasStem = toNameStem(ownName, context.regions) !== '';
    return hasStem && isSameBase(ownName, otherName, context) ? 'same' : 'different';
  }
  if (format !== 'cloudformation' && format !== 'sst')
    return isSameBase(own.base, other.base, context) ? 'same' : 'different';

  const [first, second] = [splitStackName(ownName, own.base, context), splitStackName(otherName, other.base, context)];
  const isSameId =
    (first.isIdShortened && second.id.startsWith(first.id)) ||
    (second.isIdShortened && first.id.startsWith(second.id)) ||
    isSameBase(first.id, second.id, { regions: context.regions });
  if (!isSameId) return 'different';

  // A shortened stack has often lost its stage, which comes last.
  if (first.isStackShortened || second.isStackShortened)
    return context.areShortenedStacksPaired?.(first.stack, second.stack) ? 'same' : 'similar';
  // Only in a stack does a place stand for its region. In other names, it may be a market.
  const nameRegions = (stack: string): string => replacePlaces(splitWords(stack), context.regions);
  const isSameStack =
    isSameBase(first.stack, second.stack, context) ||
    isSameBase(nameRegions(first.stack), nameRegions(second.stack), context) ||
    (context.ignoresStack === true && !differInTestStage(first.stack, second.stack));
  return isSameStack ? 'same' : 'similar';
}
