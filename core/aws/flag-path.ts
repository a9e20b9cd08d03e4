/** Returns the URL path of a flag's S3 key. Without escaping, a key with a space, `?` or `#` would never be found. */
export const formatFlagPath = (key: string): string => `/${encodeURI(key).replace(/[?#]/g, encodeURIComponent)}`;

/** Returns the S3 key in a flag's URL path. A path with invalid escapes is not decoded. */
export function parseFlagPath(path: string): string {
  const key = path.replace(/^\//, '');
  try {
    return decodeURIComponent(key);
  } catch {
    return key;
  }
}

/** Muster writes and deletes this key to test its access to a flag's bucket. No health check reads the key. */
export const SPARE_FLAG_KEY = '.muster/write-check';

/**
 * Returns a flag's path on API Gateway. It starts with the application's name, because all flags share one API and two
 * buckets may hold the same key.
 */
export const formatGatewayFlagPath = (application: string, key: string): string =>
  `/${application}${formatFlagPath(key)}`;

/** Returns a path of the flags' API without the application's name. */
export const stripFlagRoute = (path: string): string => path.replace(/^\/[^/]+(?=\/)/, '');

/**
 * The response bodies of the flag's endpoint. Never change them: newer checks may compare them with the responses of an
 * older Stop stack.
 */
export const FLAG_BODIES = { 200: 'the standby is active', 404: 'home is active' } as const;
