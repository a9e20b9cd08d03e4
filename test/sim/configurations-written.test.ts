import { test } from 'vitest';
import { everyFile, TIMEOUT, WRITTEN } from './every-file.ts';
import { validFile } from './valid-file.ts';

test(`each of ${WRITTEN} valid files is rehearsed to a good end, or a key of it says why not`, TIMEOUT, async () => {
  await everyFile(validFile, WRITTEN, async (text) => text);
});
