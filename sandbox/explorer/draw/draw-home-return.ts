import { ROUTE_53_REGION } from '../../../core/aws/record-sets.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { Random } from '../../../simulator/random.ts';
import { needsRoute53 } from '../../world/kinds/traffic.ts';
import { PLAIN_ACT, PLAIN_TROUBLE, type PlannedTrouble, type Run } from '../run.ts';
import { pick } from './lots.ts';

const CAUSES = [
  { what: 'tasks-do-not-start', at: 'before' },
  { what: 'records-refused', at: 'promote-database' },
];

/**
 * Begins a few stories with a promote that gets stuck after the writer has moved, while the lost home returns. Even
 * draws seldom combine these. The rest of the run stays as it was drawn.
 */
export function withHomeReturn(
  random: Random,
  run: Run,
  app: ApplicationConfig,
  isPossible: (what: string) => boolean,
): Run {
  // A replica leaves two writable databases, so it has most to lose.
  const chance = 'replica' in run.setup ? 1 / 4 : 1 / 16;
  if (run.acts[0]?.operation !== 'move' || random.next() >= chance) return run;
  const causes = CAUSES.filter(({ what }) => isPossible(what));
  if (causes.length === 0) return run;
  // Route 53's API is lost with its region, and Muster then moves no writer. So only the application fails there.
  const isDisaster = app.home !== ROUTE_53_REGION || !needsRoute53(app);
  const atReturn = { ...PLAIN_TROUBLE, at: 'promote-database', after_s: pick(random, [30, 300, 480]) };
  const silent_min = pick(random, [0, 0, 8, 25]);
  const troubles: PlannedTrouble[] = [
    { ...PLAIN_TROUBLE, ...pick(random, causes), lasts_min: pick(random, [12, 17, 20, 35]) },
    ...(silent_min > 0 ? [{ ...atReturn, what: 'home-apis-silent', lasts_min: silent_min }] : []),
    isDisaster ? { ...atReturn, what: 'home-wakes' } : { ...PLAIN_TROUBLE, what: 'home-answers-503' },
  ];
  const manner = pick(random, ['obey', 'obey', 'wait', 'hesitate']);
  // Obedient people follow the advice for one application.
  const people = manner === 'obey' && 'group' in run.setup ? 'approve' : manner;
  return { ...run, acts: run.acts.with(0, { ...PLAIN_ACT, isDisaster, people, troubles }) };
}
