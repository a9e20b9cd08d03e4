import type { AttributeValue } from '@aws-sdk/client-dynamodb';
import { AwsError } from '../../service.ts';
import { compareNumbers, storedNumber } from './decimal.ts';

export type Item = Readonly<Record<string, AttributeValue>>;

export const MAX_ITEM_BYTES = 400 * 1024;

/** A value by its one type tag, with the content that the tag implies. */
type Tagged =
  | readonly ['S', string]
  | readonly ['N', string]
  | readonly ['B', Uint8Array]
  | readonly ['SS', string[]]
  | readonly ['NS', string[]]
  | readonly ['BS', Uint8Array[]]
  | readonly ['M', Record<string, AttributeValue>]
  | readonly ['L', AttributeValue[]]
  | readonly ['NULL', boolean]
  | readonly ['BOOL', boolean];

export function invalid(message: string): AwsError {
  return new AwsError('ValidationException', message);
}

export function tagged(value: AttributeValue): Tagged {
  const tags = Object.entries(value).filter(([, content]) => content !== undefined);
  const [only] = tags;
  if (only === undefined)
    throw invalid('Supplied AttributeValue is empty, must contain exactly one of the supported datatypes');
  if (tags.length > 1) {
    throw invalid(
      'Supplied AttributeValue has more than one datatypes set, must contain exactly one of the supported datatypes',
    );
  }
  return only as unknown as Tagged;
}

/** Validates a value and returns a copy, with numbers in their stored form and sets free of duplicates. */
export function normaliseValue(value: AttributeValue): AttributeValue {
  const [tag, content] = tagged(value);
  switch (tag) {
    case 'N':
      return { N: storedNumber(content) };
    case 'B':
      return { B: Uint8Array.from(content) };
    case 'NS':
      return { NS: checkSet(content.map(storedNumber), 'number') };
    case 'SS':
      return { SS: checkSet(content.slice(), 'string') };
    case 'BS':
      checkSet(
        content.map((each) => Buffer.from(each).toString('base64')),
        'binary',
      );
      return { BS: content.map((each) => Uint8Array.from(each)) };
    case 'M':
      return { M: normaliseItem(content) };
    case 'L':
      return { L: content.map(normaliseValue) };
    case 'NULL':
      if (!content)
        throw invalid(
          'One or more parameter values were invalid: Null attribute value types must have the value of true',
        );
      return { NULL: true };
    case 'S':
      return { S: content };
    case 'BOOL':
      return { BOOL: content };
  }
}

export function normaliseItem(item: Item): Record<string, AttributeValue> {
  return Object.fromEntries(Object.entries(item).map(([name, value]) => [name, normaliseValue(value)]));
}

function checkSet(members: string[], kind: string): string[] {
  if (members.length === 0)
    throw invalid(`One or more parameter values were invalid: An ${kind} set  may not be empty`);
  if (new Set(members).size < members.length) {
    throw invalid(
      `One or more parameter values were invalid: Input collection [${members.join(', ')}] contains duplicates.`,
    );
  }
  return members;
}

export function equalValues(a: AttributeValue, b: AttributeValue): boolean {
  return canonical(a) === canonical(b);
}

export function equalItems(a: Item, b: Item): boolean {
  return canonical({ M: { ...a } }) === canonical({ M: { ...b } });
}

/** Serialises a value so that equal values give equal strings, ignoring the order within sets and maps. */
export function canonical(value: AttributeValue): string {
  const [tag, content] = tagged(value);
  switch (tag) {
    case 'S':
    case 'BOOL':
    case 'NULL':
      return `${tag}:${JSON.stringify(content)}`;
    case 'N':
      return `N:${storedNumber(content)}`;
    case 'B':
      return `B:${Buffer.from(content).toString('base64')}`;
    case 'SS':
      return `SS:${JSON.stringify(content.toSorted())}`;
    case 'NS':
      return `NS:${JSON.stringify(content.map(storedNumber).toSorted())}`;
    case 'BS':
      return `BS:${JSON.stringify(content.map((each) => Buffer.from(each).toString('base64')).toSorted())}`;
    case 'L':
      return `L:[${content.map(canonical).join(',')}]`;
    case 'M': {
      const entries = Object.entries(content).map(([name, each]) => `${JSON.stringify(name)}:${canonical(each)}`);
      return `M:{${entries.toSorted().join(',')}}`;
    }
  }
}

/** Compares two strings (by UTF-8 bytes), numbers or binaries. Returns undefined for any other pair of types. */
export function compareValues(a: AttributeValue, b: AttributeValue): number | undefined {
  const [left, right] = [tagged(a), tagged(b)];
  if (left[0] === 'N' && right[0] === 'N') return compareNumbers(left[1], right[1]);
  if (left[0] === 'S' && right[0] === 'S') return Buffer.compare(Buffer.from(left[1]), Buffer.from(right[1]));
  if (left[0] === 'B' && right[0] === 'B') return Buffer.compare(left[1], right[1]);
  return undefined;
}

/** Returns a deep copy of the item, which the caller may mutate. */
export function copyItem(item: Item): Record<string, AttributeValue> {
  const copy: Record<string, AttributeValue> = {};
  for (const [name, value] of Object.entries(item)) copy[name] = copyValue(value);
  return copy;
}

function copyValue(value: AttributeValue): AttributeValue {
  // Most values by far are strings and numbers; what contains others is left to the platform.
  if (value.S !== undefined) return { S: value.S };
  if (value.N !== undefined) return { N: value.N };
  return structuredClone(value);
}

/** Stored items never change, and every page of a query adds them up. */
const sizes = new WeakMap<Item, number>();

/**
 * Returns an item's size as DynamoDB counts it:
 * https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/CapacityUnitCalculations.html
 */
export function itemBytes(item: Item): number {
  const known = sizes.get(item);
  if (known !== undefined) return known;
  const bytes = mapBytes(item);
  sizes.set(item, bytes);
  return bytes;
}

function mapBytes(item: Item): number {
  return Object.entries(item).reduce((sum, [name, value]) => sum + Buffer.byteLength(name) + valueBytes(value), 0);
}

function valueBytes(value: AttributeValue): number {
  const [tag, content] = tagged(value);
  switch (tag) {
    case 'S':
      return Buffer.byteLength(content);
    case 'N':
      return numberBytes(content);
    case 'B':
      return content.length;
    case 'SS':
      return content.reduce((sum, each) => sum + Buffer.byteLength(each), 0);
    case 'NS':
      return content.reduce((sum, each) => sum + numberBytes(each), 0);
    case 'BS':
      return content.reduce((sum, each) => sum + each.length, 0);
    case 'NULL':
    case 'BOOL':
      return 1;
    case 'L':
      return content.reduce((sum, each) => sum + 1 + valueBytes(each), 3);
    case 'M':
      return mapBytes(content) + Object.keys(content).length + 3;
  }
}

/** One byte for two significant digits, and one more. */
function numberBytes(text: string): number {
  const significant = text.replace(/[-.]/g, '').replace(/^0+|0+$/g, '').length;
  return Math.ceil(significant / 2) + 1;
}
