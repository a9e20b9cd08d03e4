import { isObject } from '../base/json.ts';

/** The countries with an AWS region, by continent. No Route 53 API returns a country's continent. */
const COUNTRIES_BY_CONTINENT: Readonly<Record<string, readonly string[]>> = {
  AF: ['ZA'],
  AS: ['AE', 'BH', 'CN', 'HK', 'ID', 'IL', 'IN', 'JP', 'KR', 'MY', 'SG', 'TH', 'TW'],
  EU: ['CH', 'DE', 'ES', 'FR', 'GB', 'IE', 'IT', 'SE'],
  NA: ['CA', 'MX', 'US'],
  OC: ['AU', 'NZ'],
  SA: ['BR'],
};
const UNKNOWN_CONTINENT = '?';

/** A record set's location as up to three codes: continent, country, subdivision. Empty for the default location. */
export type Area = readonly string[];

/** Returns the area of a record set's `GeoLocation`, or undefined if it names none. */
export function parseArea(location: unknown): Area | undefined {
  if (!isObject(location)) return undefined;
  const { ContinentCode: continent, CountryCode: country, SubdivisionCode: subdivision } = location;
  if (typeof country !== 'string') return typeof continent === 'string' ? [continent] : undefined;
  if (country === '*') return [];
  const [around = UNKNOWN_CONTINENT] =
    Object.entries(COUNTRIES_BY_CONTINENT).find(([, countries]) => countries.includes(country)) ?? [];
  return [around, country, ...(typeof subdivision === 'string' ? [subdivision] : [])];
}

type Located = { readonly area?: Area };

/**
 * Returns whether no set in `others` covers a larger area around this geolocation set. Route 53 then keeps serving the
 * set even when it is unhealthy (API reference, ResourceRecordSet, `HealthCheckId`). A country whose continent is
 * unknown matches every continent.
 */
export const lacksFallback = ({ area }: Located, others: readonly Located[]): boolean =>
  area !== undefined &&
  !others.some(
    ({ area: outer }) =>
      outer !== undefined &&
      outer.length < area.length &&
      outer.every((code, level) => area[level] === code || area[level] === UNKNOWN_CONTINENT),
  );
