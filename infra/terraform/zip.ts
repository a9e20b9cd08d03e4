import { type ZipOptions, zipSync } from 'fflate';

const UNIX = 3;

/**
 * Lambda needs a file that all may read. ZIP stores local time, so a time without a zone gives the same bytes on every
 * machine, and Terraform sees no change.
 */
const OPTIONS: ZipOptions = { level: 9, mtime: '1980-01-02T12:00', os: UNIX, attrs: 0o100644 << 16 };

export const zipFunction = (code: Uint8Array): Uint8Array => zipSync({ 'index.cjs': code }, OPTIONS);
