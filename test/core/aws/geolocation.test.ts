import { expect, test } from 'vitest';
import { lacksFallback } from '../../../core/aws/geolocation.ts';
import { summarizeRecordSet } from '../../../core/aws/record-sets.ts';

const OREGON = { CountryCode: 'US', SubdivisionCode: 'OR' };
const toSet = (GeoLocation: unknown) => summarizeRecordSet({ GeoLocation });

test.each([
  [OREGON, { CountryCode: '*' }, true],
  [OREGON, { CountryCode: 'US' }, true],
  [OREGON, { ContinentCode: 'NA' }, true],
  [OREGON, { ContinentCode: 'EU' }, false],
  [OREGON, { CountryCode: 'NA' }, false],
  [OREGON, { CountryCode: 'US', SubdivisionCode: 'OH' }, false],
  [{ CountryCode: 'PL' }, { ContinentCode: 'EU' }, true],
  [{ CountryCode: 'PL' }, { CountryCode: 'DE' }, false],
  [{ CountryCode: '*' }, OREGON, false],
  [undefined, undefined, true],
])('decides whether users in the geolocation %j fall back to a record for %j: %s', (from, to, hasFallback) => {
  expect(lacksFallback(toSet(from), [toSet(to)])).toBe(!hasFallback);
});
