import { test } from 'vitest';
import { estates } from '../cli/terraform-estates.ts';
import { discovered, filledIn } from '../cli/terraform-filled.ts';
import { DISCOVERED, everyFile, TIMEOUT } from './every-file.ts';

test(
  `each of ${DISCOVERED} files that discover wrote is rehearsed to a good end, once what it left open is filled in`,
  TIMEOUT,
  async () => {
    await everyFile(estates, DISCOVERED, async (estate) => filledIn(await discovered(estate), estate));
  },
);
