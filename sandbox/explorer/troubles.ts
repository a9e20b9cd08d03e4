import { CHANGES_BY_HAND } from './changes-by-hand.ts';
import { DELETIONS } from './deletions.ts';
import { FAULTS } from './faults.ts';
import type { Trouble } from './stage.ts';
import { STANDBY_LOST } from './standby-lost.ts';

export const TROUBLES: Readonly<Record<string, Trouble>> = {
  ...FAULTS,
  ...DELETIONS,
  ...CHANGES_BY_HAND,
  'standby-lost': STANDBY_LOST,
};
