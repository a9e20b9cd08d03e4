import type { DrillConfig } from '../../../core/base/config/drill.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { withMode } from '../../world/modes.ts';
import type { World } from '../../world/world.ts';
import {
  ANA,
  approve,
  askForDrill,
  askForPromote,
  BO,
  closeFinding,
  DEE,
  HOME,
  STANDBY,
  takeFinding,
  watchFor,
} from '../actions.ts';
import type { Scenario, Script } from '../scenario.ts';
import { changeShop } from './aws.ts';
import { stopExecution } from './reconciler.ts';

const weekly = (world: World, script: Script): Promise<void> =>
  askForDrill(script, world.person(DEE), { reason: 'the weekly look' });

/** The weekly rehearsal. One person starts it, and it needs no approver. */
const rehearsal: Scenario = {
  name: 'rehearsal',
  says: 'everything that can be looked at is well: the standby could take over, and no user notices',
  application: 'shop',
  kind: 'drill',
  config: (config) =>
    drilling(config, {
      smokeTests: [
        {
          kind: 'http',
          name: 'front-page',
          url: 'https://shop.example.com/',
          status: 200,
          contains: 'Shop',
          within_ms: 1_500,
        },
        { kind: 'lambda', name: 'checkout', function: 'shop-smoke-test', contains: 'works', within_ms: 5_000 },
      ],
      tables: ['shop-carts'],
      buckets: [{ home: 'shop-images-use1', standby: 'shop-images-usw2' }],
      scaleOut_percent: 50,
    }),
  people: weekly,
};

/** Returns a configuration with more checks in the shop's rehearsals. */
const drilling = (config: Config, change: Partial<DrillConfig>): Config =>
  changeShop(config, (shop) => ({
    ...shop,
    drill: { smokeTests: [], tables: [], buckets: [], ...shop.drill, ...change },
  }));

const smokeTestFails: Scenario = {
  name: 'smoke-test-fails',
  says: 'the standby is healthy, but its front page is wrong: the rehearsal fails, and an engineer fixes the page',
  application: 'shop',
  kind: 'drill',
  changes: { lacksTexts: true },
  config: (config) =>
    drilling(config, {
      smokeTests: [
        {
          kind: 'http',
          name: 'basket',
          url: 'https://shop.example.com/',
          status: 200,
          contains: 'Basket',
          within_ms: 1_500,
        },
      ],
    }),
  people: async (world, script) => {
    await weekly(world, script);
    await takeFinding(world.person(DEE), 'bo');
    await closeFinding(world.person(BO), 'the basket is on the front page again');
  },
};

/** The rehearsal has its record by then, and its clean-up runs beside the promote. */
const promoteDuringRehearsal: Scenario = {
  name: 'promote-during-rehearsal',
  says: 'home is lost during a rehearsal: the promote ends the rehearsal and does not wait for it',
  application: 'shop',
  kind: 'drill',
  people: async (world, script) => {
    await weekly(world, script);
    await world.clock.sleep(30_000);
    world.lose(HOME);
    await askForPromote(script, world.person(ANA), { reason: 'us-east-1 does not answer' });
    await approve(script, world.person(BO));
  },
};

/** Route 53 refuses to delete anything for some minutes. */
const cleanUpFails: Scenario = {
  name: 'clean-up-fails',
  says: 'the test record cannot be deleted for ten minutes: the message says so, and Muster goes on until it is gone',
  application: 'shop',
  kind: 'drill',
  people: async (world, script) => {
    const until_ms = world.clock.now_ms() + 12 * 60_000;
    world.rules.push(({ service, action, input }) =>
      service === 'route-53' &&
      action === 'ChangeResourceRecordSets' &&
      JSON.stringify(input).includes('DELETE') &&
      world.clock.now_ms() < until_ms
        ? { kind: 'error', latency_ms: 50, code: 'PriorRequestNotComplete', message: 'Not now', status: 400 }
        : undefined,
    );
    await weekly(world, script);
    await watchFor(world, 'the test record to be gone', () => world.clock.now_ms() > until_ms + 3 * 60_000);
  },
};

/** Muster's own parts live in the standby region too, and answer: what hangs is what the application is made of. */
const OWN = ['dynamodb', 'kms', 'sfn', 'lambda', 'secrets-manager', 'sts', 'sns'];

const regionHangs: Scenario = {
  name: 'region-hangs',
  says: 'no read of the application’s resources is ever answered, in either region: nothing is measured, and nothing has passed',
  application: 'shop',
  kind: 'drill',
  people: async (world, script) => {
    world.rules.push(({ region, service, action }) =>
      [HOME, STANDBY].includes(region) && !OWN.includes(service) && /^(Describe|List|Get|Head)/.test(action)
        ? { kind: 'hang', latency_ms: 0 }
        : undefined,
    );
    await weekly(world, script);
  },
};

export const drillCrashes: Scenario = {
  name: 'drill-crashes',
  says: 'with mode: drill, the state machine is stopped half way: Muster removes the test record and lowers the standby all the same',
  application: 'shop',
  kind: 'drill',
  config: (config) => changeShop(drilling(config, { scaleOut_percent: 50 }), (shop) => withMode(shop, 'drill')),
  people: async (world, script) => {
    const hasCalled = (name: string): boolean =>
      world.calls.some(({ action, outcome }) => action === name && outcome === 'ok');
    await weekly(world, script);
    await watchFor(world, 'the changes of the drill', () =>
      ['UpdateService', 'ChangeResourceRecordSets'].every(hasCalled),
    );
    await stopExecution(world);
    await world.clock.sleep(5 * 60_000);
  },
};

export const DRILL_SCENARIOS: readonly Scenario[] = [
  rehearsal,
  smokeTestFails,
  promoteDuringRehearsal,
  cleanUpFails,
  regionHangs,
  drillCrashes,
];
