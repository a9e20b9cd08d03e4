import { expect, test } from 'vitest';
import { loadScenarioDeployment } from '../../../cli/artifacts.ts';
import { SIDES } from '../../../core/base/side.ts';
import type { ReadinessFinding } from '../../../core/events/readiness.ts';
import { ended, failbackByTwo, lastOf } from '../../../sandbox/rehearsal/scenarios/failback.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import { loseHome, promote } from '../break-each/plays.ts';
import { withShopChange } from '../broken-standby/account.ts';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';
import { listStreamEvents, START_MS, type Stage, setStage } from '../world.ts';
import { changeCheck, changeSet, getShop, nameCache, readSet, resolve } from './account.ts';
import type { AdviceCase, Edit, Follow } from './advice-case.ts';
import { BUCKET, DATA_CASES, storeInvoice } from './data-cases.ts';
import { extract, paste } from './printed.ts';
import { SETUP_CASES } from './setup-cases.ts';
import { TRAFFIC_CASES } from './traffic-cases.ts';

const CASES = { ...TRAFFIC_CASES, ...SETUP_CASES, ...DATA_CASES };

async function runReadiness({ world, play }: Stage): Promise<readonly ReadinessFinding[]> {
  await play(() => world.lambda.invoke(STANDBY, 'muster-readiness', {}));
  const event = listStreamEvents(world, world.streams.ready('shop')).findLast(
    (one) => one.type === 'readiness-changed',
  );
  if (event === undefined) throw new Error('readiness has recorded nothing');
  return event.data.state.findings;
}

async function followFixes(
  stage: Stage,
  { mismatch, follow: steps }: Pick<AdviceCase, 'mismatch' | 'follow'>,
): Promise<void> {
  let { config } = stage;
  const deploy = async (edit: Edit): Promise<void> => {
    const next = await loadScenarioDeployment(config, { name: 'followed', config: withShopChange(edit) }, 'direct');
    stage.world.deployment.define(next.config, next.artifacts, () => true);
    config = next.config;
  };
  if (mismatch !== undefined) await deploy(mismatch);
  for (const [idPrefix, follow] of steps) {
    const findings = await runReadiness(stage);
    const finding = findings.find(({ id }) => id.startsWith(idPrefix));
    if (finding === undefined) throw new Error(`no finding is "${idPrefix}": ${JSON.stringify(findings)}`);
    const edits: Edit[] = [];
    await stage.play(async () => follow(stage.world, finding.fix, (edit) => edits.push(edit)));
    for (const edit of edits) await deploy(edit);
  }
}

/** Long enough for Route 53's checkers and the resolvers to follow a change. */
const SETTLE_S = 200;
const PROMOTE_LIMIT_S = 840;

test.each(Object.entries(CASES))('users are served after the loss of home and the fixes for %s', async (_, advice) => {
  const { shape, neighbour, file = () => ({}), changes = {} } = advice;
  const config = withShopChange(file)(
    buildShape(['aurora', 'ecs', ...shape, `home=${HOME}`], ...(neighbour ? [neighbour] : [])),
  );
  const stage = await setStage('1', () => config, [], { start_ms: START_MS, changes });
  const { world, play } = stage;
  await play(async () => advice.plant?.(world));
  await followFixes(stage, advice);
  await stage.pass(SETTLE_S);
  expect(await runReadiness(stage)).toEqual([]);
  if (advice.notChecked !== undefined) {
    const terminal = new TerminalUser(world, config.people['ana']?.aws?.[0] ?? '');
    const { out } = await play(() => terminal.type('readiness shop'));
    expect(out.split('Not checked:')[1]).toContain(advice.notChecked);
  }
  await play(() => loseHome(world));
  expect(await play(() => promote(world, PROMOTE_LIMIT_S)), 'the seconds until users are served').toBeDefined();
  await stage.pass(60);
  advice.verify?.(world);
});

test('a failback brings users home after the fix for a dead address', async () => {
  const stage = await setStage('1', () => buildShape(['no-db', 'ecs', 'stop', `home=${HOME}`]));
  const { world, play, script } = stage;
  await play(() => loseHome(world));
  await play(() => promote(world, PROMOTE_LIMIT_S));
  await play(() => ended(world, 'promote', 1));
  world.wake(HOME);
  await stage.pass(SETTLE_S);
  const { config: app } = getShop(world);
  const { AliasTarget } = readSet(world, 'home');
  changeSet(world, 'home', { AliasTarget: undefined, TTL: 60, ResourceRecords: [{ Value: '192.0.2.254' }] });
  const pointHome: Follow = (_, fix) =>
    changeSet(world, 'home', {
      AliasTarget: { ...AliasTarget, DNSName: extract(fix, /home’s record set at (\S+) and keep its health check/) },
      TTL: undefined,
      ResourceRecords: undefined,
    });
  await followFixes(stage, { follow: [['dead-address', pointHome]] });
  await stage.pass(SETTLE_S);
  expect(resolve(world, app.traffic.record)).toBe(resolve(world, app.traffic.standby.target));
  await play(() => failbackByTwo(world, script));
  expect(lastOf(world, 'failback')?.ended?.outcome).toBe('succeeded');
  expect(resolve(world, app.traffic.record)).toBe(resolve(world, app.traffic.home.target));
  // Readiness skips its run until the execution has ended too.
  await stage.pass(5);
  expect(await runReadiness(stage)).toEqual([]);
});

// The watcher reports failed copies, and readiness does not.
test('the standby has every object after the fix for failed copies', async () => {
  const failures = await tellStory(
    withShopChange(BUCKET.file)(buildShape(['aurora', 'ecs', 'stop', `home=${HOME}`])),
    async (story) => {
      const { world } = story;
      world.services.s3.failCopies('files-a');
      storeInvoice(world);
      await story.wait(20);
      expect(await story.look('status shop')).toMatch(/could not copy.*replication\.md#s3-could-not-copy-objects/);
      world.services.s3.failCopies('files-a', false);
      paste(world, extract(story.readSlack(), /```([^`]+)```/), {
        BATCH_ROLE_ARN: `arn:aws:iam::${world.accounts.own.id}:role/batch`,
      });
      await story.wait(15);
      expect(await story.look('status shop')).not.toContain('could not copy');
      await loseHome(world);
      expect(await promote(world, PROMOTE_LIMIT_S)).toBeDefined();
      BUCKET.verify(world);
    },
  );
  expect(failures).toEqual([]);
});

test('without the fix, two health checks of home keep users down', async () => {
  const stage = await setStage('1', () => buildShape(['aurora', 'ecs', 'record', 'failover', `home=${HOME}`]));
  const { world, play } = stage;
  changeCheck(world, 'standby', { FullyQualifiedDomainName: getShop(world).config.traffic.home.target });
  expect(await runReadiness(stage)).toMatchObject([{ verdict: 'warn', checks: ['record-sets'] }]);
  await play(() => loseHome(world));
  expect(await play(() => promote(world, PROMOTE_LIMIT_S))).toBeUndefined();
});

test('an unlisted cache and a check of the wrong region block no armed promote, and DONE names the cache', async () => {
  const failures = await tellStory(buildShape(['aurora', 'ecs', 'record', 'armed']), async (story) => {
    const {
      world,
      app: { config: app },
    } = story;
    const members = { [app.home]: 'associated', [app.standby]: 'associated' };
    for (const side of SIDES) {
      world.services.caches.seedCache(app[side], 'sessions', { id: 'ldgnf-sessions', members });
      nameCache(world, side, 'sessions');
    }
    changeCheck(world, 'standby', { FullyQualifiedDomainName: app.traffic.home.target });
    await world.lambda.invoke(app.standby, 'muster-readiness', {});
    const readiness = await story.look('readiness shop');
    expect(readiness).toContain('decides about the users of us-west-2');
    expect(readiness).toContain('Muster does not move it with shop');
    // Both findings stay recorded. An armed promote needs Route 53 to move users, so the check must work again.
    changeCheck(world, 'standby', { FullyQualifiedDomainName: app.traffic.standby.target });
    await story.wait(1);
    story.setHomeServes(false);
    await story.wait(14);
    expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
    expect(story.readSlack()).toContain('The cache ldgnf-sessions may be read-only');
    expect(story.readSlack()).toMatch(/DONE.*us-west-2 is the primary of the Global Datastore ldgnf-sessions/s);
    expect(story.readSlack()).not.toContain('Muster knows of nothing else');
  });
  expect(failures).toEqual([]);
});
