import CONSTRAINTS from './constraints.json' with { type: 'json' };
import type { ServiceModel } from './model.ts';
import { isRecord } from './scalars.ts';

/** A constraint on a value in the model of a service, beyond its type. */
export interface Rule {
  /** The values, or the name under which the SDK exports them. */
  readonly enum?: string | readonly string[];
  /** Limits of a number, or of the length of a text, blob, list or map. */
  readonly min?: number;
  readonly max?: number;
  /** A regular expression that the whole string must match. */
  readonly pattern?: string;
  /** Requires an integer that fits in this many bits. */
  readonly whole?: 32 | 64;
  /** The rule for each value in a list or map. */
  readonly item?: Rule;
  /** The rule for each key of a map. */
  readonly key?: Rule;
}

/** The constraint rules, by structure name and then by member name. */
export type Structures = Readonly<Record<string, Readonly<Record<string, Rule>>>>;

/** Returns the constraint that a value violates, in AWS's wording: `Member must have length less than or equal to 80`. */
export type Check = (value: unknown) => string | undefined;

/** The checks of a structure's members; `npm run constraints` writes the list. */
export function checksOf(model: ServiceModel, structure: string): ReadonlyMap<string, Check> {
  const services: Readonly<Record<string, Structures>> = CONSTRAINTS as Readonly<Record<string, Structures>>;
  const rules = services[model.id]?.[structure] ?? {};
  return new Map(Object.entries(rules).map(([member, rule]) => [member, checkOf(model, rule)]));
}

function checkOf(model: ServiceModel, rule: Rule): Check {
  // S3 has words of its own for a number out of range (simulator/aws/services/s3).
  const range = model.id === 's3' && rule.whole !== undefined ? undefined : rangeCheck(rule);
  const checks = [wholeCheck(rule), range, patternCheck(rule), enumCheck(model, rule)].filter(
    (check) => check !== undefined,
  );
  const item = rule.item === undefined ? undefined : checkOf(model, rule.item);
  const key = rule.key === undefined ? undefined : checkOf(model, rule.key);
  return (value) => {
    for (const check of checks) {
      const wrong = check(value);
      // A text that is too long is not matched with a pattern, which could take long.
      if (wrong !== undefined) return wrong;
    }
    const inside = item === undefined ? undefined : firstWrong(item, valuesOf(value));
    return inside ?? (key === undefined || !isRecord(value) ? undefined : firstWrong(key, Object.keys(value)));
  };
}

function firstWrong(check: Check, values: readonly unknown[]): string | undefined {
  for (const value of values) {
    const wrong = check(value);
    if (wrong !== undefined) return `Member must satisfy constraint: [${wrong}]`;
  }
  return undefined;
}

const valuesOf = (value: unknown): readonly unknown[] =>
  Array.isArray(value) ? value : isRecord(value) ? Object.values(value) : [];

function wholeCheck({ whole }: Rule): Check | undefined {
  if (whole === undefined) return undefined;
  const limit = 2 ** (whole - 1);
  return (value) =>
    typeof value !== 'number' || (Number.isInteger(value) && value >= -limit && value < limit)
      ? undefined
      : `Member must be a whole number of ${whole} bits`;
}

function rangeCheck({ min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY }: Rule): Check | undefined {
  if (!Number.isFinite(min) && !Number.isFinite(max)) return undefined;
  return (value) => {
    const size = typeof value === 'number' ? value : sizeOf(value);
    const what = typeof value === 'number' ? 'value' : 'length';
    if (size === undefined) return undefined;
    if (size < min) return `Member must have ${what} greater than or equal to ${min}`;
    return size > max ? `Member must have ${what} less than or equal to ${max}` : undefined;
  };
}

function sizeOf(value: unknown): number | undefined {
  if (typeof value === 'string' || Array.isArray(value)) return value.length;
  if (ArrayBuffer.isView(value)) return value.byteLength;
  return isRecord(value) ? Object.keys(value).length : undefined;
}

function patternCheck({ pattern }: Rule): Check | undefined {
  if (pattern === undefined) return undefined;
  const whole = new RegExp(`^(?:${pattern})$`, 'u');
  return (value) =>
    typeof value !== 'string' || whole.test(value)
      ? undefined
      : `Member must satisfy regular expression pattern: ${pattern}`;
}

function enumCheck({ schemas }: ServiceModel, { enum: named }: Rule): Check | undefined {
  if (named === undefined) return undefined;
  const values = new Set<unknown>(typeof named === 'string' ? Object.values(schemas[named] as object) : named);
  return (value) => (values.has(value) ? undefined : `Member must satisfy enum value set: [${[...values].join(', ')}]`);
}
