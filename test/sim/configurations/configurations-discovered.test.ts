import { test } from 'vitest';
import { estates } from '../../cli/terraform-estates.ts';
import { discovered, filledIn } from '../../cli/terraform-filled.ts';
import { DISCOVERED, everyFile, TIMEOUT } from '../every-file.ts';

test(
  `muster rehearse succeeds for ${DISCOVERED} discovered configurations once their placeholders are filled in`,
  TIMEOUT,
  async () => {
    await everyFile(estates, DISCOVERED, async (estate) => filledIn(await discovered(estate), estate));
  },
);
