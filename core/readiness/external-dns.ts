import { isWildcardName, normalizeHostName } from '../base/host-names.ts';
import type { ZoneSet } from './hosted-zones.ts';

/** The TXT record by which external-dns claims another record (its documentation, "The TXT registry"). */
export interface OwnershipMark {
  readonly name: string;
  /**
   * True if the value looks encrypted. Ownership by external-dns is then only inferred from the record's name and
   * format.
   */
  readonly isEncrypted: boolean;
}

const HERITAGE_PATTERN = /(^|,)heritage=external-dns(,|$)/;
/** Matches an encrypted ownership record: a nonce, the compressed text and the AES-GCM tag, in base64. */
const ENCRYPTED_PATTERN = /^[A-Za-z0-9+/]{80,}={0,2}$/;
/** Matches the record type in an ownership record's name. A prefix may precede it without a separator: `txtcname-shop`. */
const ADDRESS_TYPE_PATTERN = /(a|cname)[-_.]/;
const OTHER_TYPE_PATTERN = /^(mx|ns|srv|naptr)-$/;
/** A prefix must end in a separator or a known word. Otherwise `workshop` would count as an ownership record of `shop`. */
const PREFIX_PATTERN = /(^|[-_.]|txt|dns|prefix|owner|cname)$/;
const SUFFIX_PATTERN = /^([-_.]|txt|suffix|owner)/;

const normalize = (name: string): string => normalizeHostName(name).replaceAll('\\052', '*');

/**
 * Returns whether `markName` could be the ownership record of `record`: the same name, with an optional record type and
 * a prefix or suffix added to its first label.
 */
function canMark(markName: string, record: string): boolean {
  const [label = ''] = record.split('.');
  const parent = record.slice(label.length);
  if (!markName.endsWith(parent)) return false;
  const head = markName.slice(0, markName.length - parent.length);
  const prefix = head.slice(0, -label.length);
  if (head.endsWith(label) && PREFIX_PATTERN.test(prefix)) return !OTHER_TYPE_PATTERN.test(prefix);
  return ['', 'a-', 'aaaa-', 'cname-'].some(
    (type) => head.startsWith(type + label) && SUFFIX_PATTERN.test(head.slice(type.length + label.length)),
  );
}

/** Scores how well an ownership record's name matches `record`, as the number of matching characters. 0 means no match. */
function measureFit(markName: string, record: string): number {
  if (canMark(markName, record)) return record.length;
  // --txt-wildcard-replacement puts any text in place of the star.
  return isWildcardName(record) && markName.endsWith(record.slice(1)) ? record.length - '*.'.length : 0;
}

function toMark({ Name, ResourceRecords }: ZoneSet): OwnershipMark | undefined {
  const name = normalize(Name);
  const values = ResourceRecords.map(({ Value }) => Value.replace(/"\s*"|\\?"/g, '').trim());
  if (values.some((value) => HERITAGE_PATTERN.test(value))) return { name, isEncrypted: false };
  return values.some((value) => ENCRYPTED_PATTERN.test(value)) ? { name, isEncrypted: true } : undefined;
}

/**
 * Returns the ownership mark (TXT record) of a record, or undefined if it has none. Teams can choose any prefix or
 * suffix, so a mark is attributed to the name in the zone that fits it best: `a-api-shop` belongs to `api-shop` if that
 * exists, and to `shop` otherwise.
 */
export function findOwnershipMark(zoneSets: readonly ZoneSet[], recordName: string): OwnershipMark | undefined {
  const record = normalize(recordName);
  const parent = record.slice(record.indexOf('.') + 1);
  // Other services also publish base64 TXT records, so require the record type that an encrypted mark always has in its
  // name.
  const hasType = (name: string): boolean =>
    ADDRESS_TYPE_PATTERN.test(name.slice(0, -(name.endsWith(record) ? record : parent).length));
  return zoneSets
    .flatMap((set) => (set.Type === 'TXT' && toMark(set)) || [])
    .find(({ name, isEncrypted }) => {
      const fit = measureFit(name, record);
      if (fit === 0 || (isEncrypted && !hasType(name))) return false;
      const fitsBetter = (other: string): boolean => other.length > fit && measureFit(name, other) > fit;
      return !zoneSets.some(({ Name, Type }) => Type !== 'TXT' && fitsBetter(normalize(Name)));
    });
}
