/** Returns the path that the health check asks. Unescaped, a key with a space, `?` or `#` would never be found. */
export const formatFlagPath = (key: string): string => `/${encodeURI(key).replace(/[?#]/g, encodeURIComponent)}`;

/** Returns the key that a path asks for. A path that is not validly escaped is taken as it is. */
export function parseFlagPath(path: string): string {
  const key = path.replace(/^\//, '');
  try {
    return decodeURIComponent(key);
  } catch {
    return key;
  }
}

/** Muster writes and deletes this key in a flag's bucket, to see that it can. No health check asks for it. */
export const SPARE_FLAG_KEY = '.muster/write-check';

/** The flags share one API, and two buckets may hold the same key. So the application's name chooses the route. */
export const formatGatewayFlagPath = (application: string, key: string): string =>
  `/${application}${formatFlagPath(key)}`;

/** Returns a path of the flags' API without the application's name. */
export const stripFlagRoute = (path: string): string => path.replace(/^\/[^/]+(?=\/)/, '');

/** The bodies of the flag's endpoint. Never change them: the stack Stop may be older than the checks that demand them. */
export const FLAG_BODIES = { 200: 'the standby is active', 404: 'home is active' } as const;
