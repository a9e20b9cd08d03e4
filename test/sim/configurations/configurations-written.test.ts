import { test } from 'vitest';
import { everyFile, TIMEOUT, WRITTEN } from '../every-file.ts';
import { validFile } from '../valid-file.ts';

test(
  `muster rehearse succeeds or names the blocking key for ${WRITTEN} random valid configurations`,
  TIMEOUT,
  async () => {
    await everyFile(validFile, WRITTEN, async (text) => text);
  },
);
