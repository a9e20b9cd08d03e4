import { expect, test } from 'vitest';
import { STANDBY } from '../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../sandbox/rehearsal/scenario.ts';
import { FAILBACK_SCENARIOS } from '../../sandbox/rehearsal/scenarios.ts';
import { ACCOUNT } from '../../sandbox/world/world.ts';
import { evaluate } from '../../simulator/aws/policy-evaluator.ts';
import { playScenario } from '../sim/runs.ts';
import { filledIn } from './call-rights.ts';
import { listNeeds } from './recorded-calls.ts';
import { knownOf, synthesize } from './template.ts';

const KEY_ACCOUNT = '999988887777';
const REBUILDING_STEPS = ['step-snapshot-stale', 'step-delete-stale', 'step-recreate-home'];

/** Returns the scenario with a key whose policy denies ListGrants, and with a readiness run before the disaster. */
function withSharedKey(name: string): Scenario {
  const scenario = FAILBACK_SCENARIOS.find((one) => one.name === name) ?? expect.unreachable();
  return {
    ...scenario,
    changes: { ...scenario.changes, keyOwner: { accountId: KEY_ACCOUNT, allows: ['DescribeKey'] } },
    warmUp: (world) => {
      scenario.warmUp?.(world);
      world.lambda.invokeAsync(STANDBY, 'muster-readiness', {});
    },
  };
}

test.each([
  ['after-detach', REBUILDING_STEPS],
  ['replica-comes-home', REBUILDING_STEPS],
  ['after-managed-failover', ['reconciler']],
])(
  'with the database’s key in another account, %s succeeds and the roles allow every call',
  async (name, keyUsers) => {
    const { world, result, config } = await playScenario(withSharedKey(name), '1');
    expect(result.outcome).toBe('succeeded');
    const { muster } = await synthesize(config);
    const known = knownOf(muster);
    // A snapshot's copy names no key, so call-rights.ts cannot know the account of its source's key.
    const needed = listNeeds(world.calls).map((asked) => ({
      ...asked,
      resource: filledIn(asked.resource, known).replace(
        `${ACCOUNT}:key/of-the-source`,
        `${KEY_ACCOUNT}:key/of-the-source`,
      ),
    }));
    expect(needed.filter((asked) => !evaluate(muster.grantsOf(`muster-${asked.by}`), asked).allowed)).toEqual([]);
    const onKey = needed.filter(({ resource }) => resource.includes(`:${KEY_ACCOUNT}:key/`));
    expect(new Set(onKey.map(({ by }) => by))).toEqual(new Set(['readiness', ...keyUsers]));
    for (const asked of onKey.filter(({ action }) => action === 'kms:CreateGrant'))
      expect(evaluate(muster.grantsOf(`muster-${asked.by}`), { ...asked, context: {} }).allowed, 'without RDS').toBe(
        false,
      );
  },
  300_000,
);
