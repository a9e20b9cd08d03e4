import { expect, test } from 'vitest';
import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import type { CheckContext } from '../../../core/checks/check.ts';
import { runReadinessChecks } from '../../../core/readiness/ready.ts';
import { sharedLoadBalancer } from '../../../sandbox/rehearsal/scenarios/neighbours.ts';
import { pageWhileMoving } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import { type AccountSetup, checkAccount, EC2 } from './account.ts';

/** Returns the distinct calls of a run. The reader makes each only once. */
async function listCalls(context: CheckContext, without: readonly ReadinessCheckId[]): Promise<ReadonlySet<string>> {
  const calls = new Set<string>();
  const read: CheckContext['read'] = (request) => {
    calls.add(JSON.stringify([request.action, request.region, request.input]));
    return context.read(request);
  };

  const leaveOut = without.map((check) => ({ check, why: 'to count calls' }));
  await runReadinessChecks({ ...context, app: { ...context.app, readiness: { leaveOut } }, read });
  return calls;
}

test.each<[string, AccountSetup['config']]>([
  ['ECS', undefined],
  ['Auto Scaling groups', EC2],
  ['a switched listener', pageWhileMoving.config],
  ['a shared load balancer', sharedLoadBalancer.config],
])('`listener-rules` makes no call of its own on a sound set-up with %s', (_, config) =>
  checkAccount(config && { config }, async (context) => {
    expect(await listCalls(context, [])).toEqual(await listCalls(context, ['listener-rules']));
  }),
);
