import { formatInstanceSize, hasLessMemory, type InstanceSize } from '../aws/instance-sizes.ts';
import { type CheckOutcome, PASS, warnOfHome } from '../checks/check.ts';

/** Warns if the writer has outgrown home's database during a stay in the standby. */
export const checkHomeSize = (home: InstanceSize | undefined, writer: InstanceSize | undefined): CheckOutcome =>
  home && writer && hasLessMemory(home, writer) === true
    ? warnOfHome(
        'home-smaller',
        `home’s database has ${formatInstanceSize(home)}, and the writer has ${formatInstanceSize(writer)}`,
        'if users need that size, enlarge home’s before you approve the last stage',
      )
    : PASS;
