import type { Random } from '../../../simulator/random.ts';
import { ONE_STALE_TASK, STANDBY_CANNOT_WRITE } from '../faults/failing-writes.ts';
import { type Act, PLAIN_ACT, PLAIN_TROUBLE, type Run } from '../run.ts';
import { pick } from './lots.ts';

const FAULTS = [
  { what: 'home-writes-fail', notice_min: 8 },
  { what: 'home-writes-hang', notice_min: 8 },
  { what: 'standby-writes-fail' },
  { what: 'standby-writes-hang' },
  { what: 'standby-writes-fail', at: 'ended', after_s: 90 },
  { what: ONE_STALE_TASK },
  { what: ONE_STALE_TASK },
];
const TABLE_FAULTS: typeof FAULTS = [{ what: STANDBY_CANNOT_WRITE }];

/** Turns a few stories into one promote, before, during or after which only writes fail. The setup stays as it was drawn. */
export function withFailingWrites(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  const [first] = run.acts;
  // Few setups have only tables, so a larger share of them gets its fault.
  const hasOnlyTables = isPossible(STANDBY_CANNOT_WRITE);
  if (first?.operation !== 'move' || random.next() >= (hasOnlyTables ? 1 / 4 : 1 / 16)) return run;
  const { notice_min, ...fault } = pick(random, hasOnlyTables ? TABLE_FAULTS : FAULTS);
  if (!isPossible(fault.what)) return run;
  const act: Act = {
    ...PLAIN_ACT,
    // A lost home would hide its own failing writes.
    ...(notice_min === undefined ? { isDisaster: first.isDisaster } : { notice_min }),
    people: pick(random, ['approve', 'insist', 'wait']),
    rest_min: 9,
    troubles: [
      { ...PLAIN_TROUBLE, ...fault, lasts_min: pick(random, [14, 25]) },
      { ...PLAIN_TROUBLE, what: 'status', at: 'ended', after_s: 300 },
    ],
  };
  return { ...run, acts: [act] };
}
