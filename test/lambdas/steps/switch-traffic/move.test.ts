import { describe, expect, test } from 'vitest';
import type { OperationOutcome } from '../../../../core/events/events.ts';
import { getUserMove } from '../../../../lambdas/steps/switch-traffic/move.ts';
import { PUT_FLAG, parseResource } from '../../../core/acts.ts';
import {
  buildPlanAndFacts,
  buildTerms,
  eventAt,
  getShop,
  HOME,
  listRequestEvents,
  STANDBY,
  timeAt,
} from '../../../core/fixture.ts';
import { createMemoryLedger } from '../../memory-ledger.ts';
import { stepActing } from '../fixture.ts';
import { buildObserveContext } from '../observe-context.ts';

const app = getShop();
const terms = buildTerms(app);
const { plan: away, facts } = buildPlanAndFacts('lost');
const back = { ...away, from: STANDBY, to: HOME };
const { context } = buildObserveContext('switch-traffic', 100);
const alias = (Name: string, DNSName: string) => ({ Name, Type: 'A', AliasTarget: { DNSName } });

/** A move that wrote over the record set of this name. */
type Move = readonly [plan: typeof away, outcome: OperationOutcome, name: string];

function readChangesAfter(oldestFirst: readonly Move[], configuredApp = app) {
  const ledger = createMemoryLedger({ now: () => timeAt(0) });
  for (const [index, [plan, outcome, name]] of oldestFirst.entries()) {
    const operation = `promote-shop-20261120-2314-000${index}`;
    const sets = [{ before: alias(name, app.traffic.home.target), after: alias(name, app.traffic.standby.target) }];
    const change = { resource: parseResource(`record ${name}`), region: 'global', before: '', after: '', sets };
    const events = [
      ...listRequestEvents(plan, facts, 'ana', terms),
      stepActing('switch-traffic', PUT_FLAG, 110, change),
      eventAt({ type: 'operation-ended', by: 'muster', data: { outcome, why: '' } }, 200),
    ];
    ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation, by: 'ana' } });
    for (const { event } of events) ledger.put(ledger.op(operation), event);
  }
  const operation = { ...context.operation, plan: back };
  return getUserMove({ ...context, configuredApp, ledger, operation }).readEarlierRecordChanges();
}

describe('record sets restored by a failback', () => {
  const promote: Move = [away, 'succeeded', 'a'];
  const failback: Move = [back, 'succeeded', 'x'];
  const failedFailback: Move = [back, 'failed', 'y'];
  test.each<readonly [string, readonly Move[], readonly string[]]>([
    ['the records changed by both successful and failed promotes', [[away, 'failed', 'b'], promote], ['a', 'b']],
    ['only the records changed since the last failback', [[away, 'succeeded', 'b'], failback, promote], ['a']],
    ['no records when the last move was a failback', [promote, failback], []],
    ['the promote’s records after several failed failbacks', [promote, ...Array(6).fill(failedFailback)], ['a']],
  ])('a failback restores %s', async (_, moves, names) => {
    expect((await readChangesAfter(moves)).map(({ before }) => before?.Name)).toEqual(names);
  });

  test('a failback points DNS at the home load balancer currently in muster.yaml', async () => {
    const home = { target: 'rebuilt.elb.us-east-1.amazonaws.com', zoneId: 'Z1' };
    expect(await readChangesAfter([promote], { ...app, traffic: { ...app.traffic, home } })).toMatchObject([
      { before: { AliasTarget: { DNSName: expect.stringContaining(home.target), HostedZoneId: 'Z1' } } },
    ]);
  });
});
