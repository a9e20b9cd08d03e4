import { test } from 'vitest';
import { everyFile, TIMEOUT, WRITTEN } from './every-file.ts';
import { validFile } from './valid-file.ts';

test(
  `each of ${WRITTEN} valid files rehearses successfully, or the result names the key that prevents it`,
  TIMEOUT,
  async () => {
    await everyFile(validFile, WRITTEN, async (text) => text);
  },
);
