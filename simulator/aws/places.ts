/** The locations of AWS's regions, for routing by latency and by location. */
interface Place {
  readonly latitude: number;
  readonly longitude: number;
  /** ISO 3166-1; with the state (ISO 3166-2) in the United States, where Route 53 knows it. */
  readonly country: string;
  readonly subdivision?: string;
  readonly continent: string;
}

/** Every commercial region ("AWS Regions", "Available Regions"). If AWS names no city, the location is approximate. */
const PLACES: Readonly<Record<string, Place>> = {
  'af-south-1': { latitude: -33.9, longitude: 18.4, country: 'ZA', continent: 'AF' },
  'ap-east-1': { latitude: 22.3, longitude: 114.2, country: 'HK', continent: 'AS' },
  'ap-east-2': { latitude: 25.0, longitude: 121.6, country: 'TW', continent: 'AS' },
  'ap-northeast-1': { latitude: 35.7, longitude: 139.7, country: 'JP', continent: 'AS' },
  'ap-northeast-2': { latitude: 37.6, longitude: 127.0, country: 'KR', continent: 'AS' },
  'ap-northeast-3': { latitude: 34.7, longitude: 135.5, country: 'JP', continent: 'AS' },
  'ap-south-1': { latitude: 19.1, longitude: 72.9, country: 'IN', continent: 'AS' },
  'ap-south-2': { latitude: 17.4, longitude: 78.5, country: 'IN', continent: 'AS' },
  'ap-southeast-1': { latitude: 1.4, longitude: 103.8, country: 'SG', continent: 'AS' },
  'ap-southeast-2': { latitude: -33.9, longitude: 151.2, country: 'AU', continent: 'OC' },
  'ap-southeast-3': { latitude: -6.2, longitude: 106.8, country: 'ID', continent: 'AS' },
  'ap-southeast-4': { latitude: -37.8, longitude: 145.0, country: 'AU', continent: 'OC' },
  'ap-southeast-5': { latitude: 3.1, longitude: 101.7, country: 'MY', continent: 'AS' },
  'ap-southeast-6': { latitude: -36.8, longitude: 174.8, country: 'NZ', continent: 'OC' },
  'ap-southeast-7': { latitude: 13.8, longitude: 100.5, country: 'TH', continent: 'AS' },
  'ca-central-1': { latitude: 45.5, longitude: -73.6, country: 'CA', continent: 'NA' },
  'ca-west-1': { latitude: 51.0, longitude: -114.1, country: 'CA', continent: 'NA' },
  'eu-central-1': { latitude: 50.1, longitude: 8.7, country: 'DE', continent: 'EU' },
  'eu-central-2': { latitude: 47.4, longitude: 8.5, country: 'CH', continent: 'EU' },
  'eu-north-1': { latitude: 59.3, longitude: 18.1, country: 'SE', continent: 'EU' },
  'eu-south-1': { latitude: 45.5, longitude: 9.2, country: 'IT', continent: 'EU' },
  'eu-south-2': { latitude: 41.6, longitude: -0.9, country: 'ES', continent: 'EU' },
  'eu-west-1': { latitude: 53.3, longitude: -6.3, country: 'IE', continent: 'EU' },
  'eu-west-2': { latitude: 51.5, longitude: -0.1, country: 'GB', continent: 'EU' },
  'eu-west-3': { latitude: 48.9, longitude: 2.4, country: 'FR', continent: 'EU' },
  'il-central-1': { latitude: 32.1, longitude: 34.8, country: 'IL', continent: 'AS' },
  'me-central-1': { latitude: 25.2, longitude: 55.3, country: 'AE', continent: 'AS' },
  'me-south-1': { latitude: 26.1, longitude: 50.6, country: 'BH', continent: 'AS' },
  'me-west-1': { latitude: 24.7, longitude: 46.7, country: 'SA', continent: 'AS' },
  'mx-central-1': { latitude: 20.6, longitude: -100.4, country: 'MX', continent: 'NA' },
  'sa-east-1': { latitude: -23.5, longitude: -46.6, country: 'BR', continent: 'SA' },
  'us-east-1': { latitude: 38.9, longitude: -77.4, country: 'US', subdivision: 'VA', continent: 'NA' },
  'us-east-2': { latitude: 40.0, longitude: -83.0, country: 'US', subdivision: 'OH', continent: 'NA' },
  'us-west-1': { latitude: 37.4, longitude: -121.9, country: 'US', subdivision: 'CA', continent: 'NA' },
  'us-west-2': { latitude: 45.8, longitude: -119.7, country: 'US', subdivision: 'OR', continent: 'NA' },
};

export const CONTINENTS = ['AF', 'AN', 'AS', 'EU', 'NA', 'OC', 'SA'];

/** The location of a resolver whose location is unknown. */
const SOMEWHERE = 'us-east-1';

/** Public resolvers ask from where they stand, not from where their users are. Each stands in one place here. */
const RESOLVERS: Readonly<Record<string, string>> = {
  '1.1.1.1': 'us-east-1',
  '1.0.0.1': 'us-east-1',
  '8.8.8.8': 'us-west-2',
  '8.8.4.4': 'us-west-2',
  '9.9.9.9': 'eu-west-1',
  '149.112.112.112': 'eu-west-1',
  '208.67.222.222': 'us-east-2',
  '208.67.220.220': 'us-east-2',
};

export function isKnownRegion(region: string): boolean {
  return Object.hasOwn(PLACES, region);
}

/**
 * Returns the region nearest to a resolver, given as a public resolver's address or as `platform/us-west-2`. An unknown
 * resolver gets a default region.
 */
export function regionOfResolver(resolver: string): string {
  const own = /^platform\/(.+)$/.exec(resolver)?.[1] ?? RESOLVERS[resolver] ?? SOMEWHERE;
  return isKnownRegion(own) ? own : SOMEWHERE;
}

export function placeOf(region: string): Place {
  const place = PLACES[region] ?? PLACES[SOMEWHERE];
  if (place === undefined) throw new Error(`There is no place for ${region}`);
  return place;
}

/** Returns the great-circle distance between two regions, in radians. The simulator uses it in place of latency. */
export function distance(from: string, to: string): number {
  const [a, b] = [placeOf(from), placeOf(to)];
  const radians = (degrees: number): number => (degrees * Math.PI) / 180;
  const along = Math.cos(radians(a.longitude - b.longitude));
  const cosine =
    Math.sin(radians(a.latitude)) * Math.sin(radians(b.latitude)) +
    Math.cos(radians(a.latitude)) * Math.cos(radians(b.latitude)) * along;
  return Math.acos(Math.min(1, cosine));
}
