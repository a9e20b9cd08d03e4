import { askForDrill, DEE, HOME, promoteByTwo, watchFor } from '../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../sandbox/rehearsal/scenario.ts';
import { inAnotherAccount } from '../../sandbox/rehearsal/scenarios/accounts.ts';
import { changeShop } from '../../sandbox/rehearsal/scenarios/aws.ts';
import { ended, lastOf } from '../../sandbox/rehearsal/scenarios/failback.ts';
import { failbackByThree } from '../../sandbox/rehearsal/scenarios/failback-stale.ts';
import { withListener } from '../../sandbox/rehearsal/scenarios/fence.ts';
import { withReplica } from '../../sandbox/world/databases.ts';

const replicaBehindProxy: Scenario = {
  name: 'replica-behind-proxy',
  says: 'in another account, a failback replaces home’s instance, and registers the new one with its RDS Proxy',
  application: 'shop',
  kind: 'failback',
  config: (example) => withListener(changeShop(inAnotherAccount(example), withReplica)),
  changes: { usesProxies: true },
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    await ended(world, 'promote', 2);
    world.wake(HOME);
    await watchFor(world, 'home to be fenced', () => lastOf(world, 'promote')?.home.fence?.fence === 'fenced');
    await failbackByThree(world, script);
  },
};

/** The listed drills write through a global endpoint, so they send no test write to the standby. */
const clusterDrill: Scenario = {
  name: 'cluster-drill',
  says: 'a drill expects the standby’s own Aurora cluster to refuse a test write',
  application: 'shop',
  kind: 'drill',
  config: (example) =>
    changeShop(example, ({ database, ...shop }) => ({
      ...shop,
      database: database.kind === 'aurora-global' ? { ...database, writesThrough: 'cluster' } : database,
    })),
  people: (world, script) => askForDrill(script, world.person(DEE), { reason: 'the weekly drill' }),
};

const replicaDrill: Scenario = {
  ...clusterDrill,
  name: 'replica-drill',
  says: 'a drill expects the read replica to refuse a test write',
  config: (example) => withListener(changeShop(example, withReplica)),
};

export const DATABASE_SCENARIOS: readonly Scenario[] = [replicaBehindProxy, clusterDrill, replicaDrill];
