import { closeSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/**
 * The one place that turns a user's bytes into text: UTF-8, unless a byte order mark says UTF-16, as after PowerShell's
 * `>`. The mark is dropped, and a byte that cannot be read becomes U+FFFD.
 */
export const decodeText = (bytes: Uint8Array): string => legacyHookDecode(bytes);

export const readTextFile = (file: string): string => decodeText(readFileSync(file));

/** Returns the byte order mark that `readTextFile` drops from a file in UTF-8, or ''. */
export const readUtf8Mark = (file: string): string => (readFileSync(file, 'utf8').startsWith('\ufeff') ? '\ufeff' : '');

/** Returns a file's bytes, or undefined if it exceeds the limit. Also counts while reading, because a pipe has no size. */
export function readFileWithinLimit(file: string, limit_bytes: number): Buffer | undefined {
  const descriptor = openSync(file, 'r');
  try {
    if (fstatSync(descriptor).size > limit_bytes) return undefined;
    // Allocating the full limit is cheap, because the operating system commits memory only when it is written.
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
