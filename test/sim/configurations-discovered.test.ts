import { test } from 'vitest';
import { estates } from '../cli/terraform-estates.ts';
import { discovered, filledIn } from '../cli/terraform-filled.ts';
import { DISCOVERED, everyFile, TIMEOUT } from './every-file.ts';

test(
  `each of ${DISCOVERED} files from discover rehearses successfully once its placeholders are filled in`,
  TIMEOUT,
  async () => {
    await everyFile(estates, DISCOVERED, async (estate) => filledIn(await discovered(estate), estate));
  },
);
