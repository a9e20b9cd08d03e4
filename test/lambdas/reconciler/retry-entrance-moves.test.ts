import { expect, test } from 'vitest';
import { retryEntranceMoves } from '../../../lambdas/reconciler/retry-entrance-moves.ts';
import { recordTraffic } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import { getShop, HOME, STANDBY } from '../../core/fixture.ts';
import { AWAY } from '../../core/placed.ts';
import { fakeAws, listInputs } from '../aws.ts';
import { API, withApiEntrance } from '../entrances-fixture.ts';
import { stepDone } from '../steps/fixture.ts';
import { stubPlacement } from '../stub-placement.ts';
import { approvedAt, noReturnAt } from './operations.ts';
import { setUpReconciler } from './set-up-reconciler.ts';

test.each([
  [HOME, 0],
  [STANDBY, 1],
])('if the main name leads to %s, a further entrance gets %i changes', async (region, count) => {
  stubPlacement({ ...AWAY, users: [region] });
  const left = stepDone('switch-traffic', 300, 'done', { pinned: false, entrancesLeft: [API] });
  const { run } = await setUpReconciler([...approvedAt(60), noReturnAt(80), left], 460);
  const AliasTarget = { DNSName: `api-1.${HOME}.elb.amazonaws.com.`, HostedZoneId: 'Z', EvaluateTargetHealth: false };
  const calls = fakeAws({
    ListResourceRecordSets: { ResourceRecordSets: [{ Name: `${API}.`, Type: 'A', AliasTarget }] },
    ChangeResourceRecordSets: {},
  });
  await run(retryEntranceMoves, { app: withApiEntrance({ ...getShop(), traffic: recordTraffic(getShop().traffic) }) });
  expect(listInputs(calls, 'ChangeResourceRecordSets')).toHaveLength(count);
});
