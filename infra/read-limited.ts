import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

/** Returns the bytes of a file, or undefined if it has more than the limit. A pipe has no size, so it counts as it reads. */
export function readFileWithinLimit(file: string, limit_bytes: number): Buffer | undefined {
  const descriptor = openSync(file, 'r');
  try {
    if (fstatSync(descriptor).size > limit_bytes) return undefined;
    // The system gives memory only to the pages that are written.
    const bytes = Buffer.allocUnsafe(limit_bytes + 1);
    for (let length = 0; length <= limit_bytes; ) {
      const bytesRead = readSync(descriptor, bytes, length, bytes.length - length, null);
      if (bytesRead === 0) return bytes.subarray(0, length);
      length += bytesRead;
    }
    return undefined;
  } finally {
    closeSync(descriptor);
  }
}
