import fs from 'node:fs';
import { formatResourceError } from './connection-errors.ts';
import { createLimiter } from './limiter.ts';

// A function has 1,024 file descriptors (Lambda quotas), and in a regional outage the requests of all applications hang
// at once. These limits leave the rest to Node and to the calls to AWS, which take up to 50 for each host. A request's
// timeout starts when it gets its socket, so that waiting is not mistaken for silence.

/** The sockets for health checks and test writes. */
export const applicationSockets = createLimiter(450);
export const dnsSockets = createLimiter(150);

/**
 * Returns the system's error if no file descriptor is left. DNS libraries hide that cause: getaddrinfo reports an unknown
 * name, and c-ares a refused connection.
 */
export function findDescriptorError(): Error | undefined {
  try {
    fs.closeSync(fs.openSync('/dev/null', 'r'));
    return undefined;
  } catch (error) {
    return formatResourceError(error) === undefined ? undefined : (error as Error);
  }
}
