import { expect, test } from 'vitest';
import { SUCCESSOR_TAG } from '../../core/data/newest-data.ts';
import { ELSEWHERE, inAnotherAccount } from '../../sandbox/rehearsal/scenarios/accounts.ts';
import { seedUsedProxy } from '../../sandbox/world/proxies.ts';
import { buildShape, type ShapeWord } from '../sim/stories/shape.ts';
import { type Story, tellStory } from '../sim/stories/story.ts';
import { expectCallsAllowed } from './denied-calls.ts';
import { listNeeds, type Needed } from './recorded-calls.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
const RDS = (region: string): string => `arn:aws:rds:${region}:${ELSEWHERE.id}`;

/** The right to delete a standby depends on a tag, which recorded calls lack. */
const withStaleTag = (asked: Needed): Needed =>
  asked.by === 'step-delete-stale'
    ? { ...asked, context: { ...asked.context, [`aws:ResourceTag/${SUCCESSOR_TAG}`]: `${RDS(HOME)}:db:shop-a` } }
    : asked;

/** Plays a story in another account, and expects that the roles allow every call. Returns the calls made there. */
async function judgeStory(database: ShapeWord, tell: (story: Story) => Promise<void>): Promise<readonly string[]> {
  const config = inAnotherAccount(buildShape([database, 'ecs', 'record']));
  let needed: readonly Needed[] = [];
  const record = async (story: Story): Promise<void> => {
    await tell(story);
    needed = listNeeds(story.world.calls);
  };
  expect(await tellStory(config, record, { setup: { proxy: true } })).toEqual([]);

  await expectCallsAllowed({ config, needed: needed.map(withStaleTag) });
  return needed
    .filter(({ role }) => role?.accountId === ELSEWHERE.id)
    .map(({ by, action, resource }) => `${by} ${action} ${resource}`);
}

async function expectSuccess(story: Story, line: string): Promise<void> {
  await story.ask(line);
  await story.people.attend('approve', 240);
  expect(story.listOperations().at(-1)?.ended?.outcome, line).toBe('succeeded');
}

async function rescue(story: Story): Promise<void> {
  story.setHomeServes(false);
  await story.wait(2);
  await expectSuccess(story, 'promote shop');
}

test('the roles in another account allow a replica to get its proxy, in a failback and in an outage', async () => {
  const calls = await judgeStory('replica', async (story) => {
    await rescue(story);
    story.setHomeServes(true);
    await story.wait(7);
    seedUsedProxy(story.app.config, 'standby', story.app.services);
    await expectSuccess(story, 'failback shop');
    await expectSuccess(story, 'reprotect shop');
    await rescue(story);
  });

  expect(calls).toEqual(
    expect.arrayContaining([
      `step-set-switches rds:RegisterDBProxyTargets ${RDS(HOME)}:db:shop-a`,
      `step-snapshot-stale rds:DescribeDBProxyTargets ${RDS(STANDBY)}:db-proxy:shop-b`,
      `step-set-switches rds:DescribeDBProxyTargets ${RDS(STANDBY)}:db-proxy:shop-b`,
      `step-set-switches rds:RegisterDBProxyTargets ${RDS(STANDBY)}:db:shop-b`,
    ]),
  );
});

test('the roles in another account allow an Aurora cluster to get back a proxy that lost its target', async () => {
  const calls = await judgeStory('aurora-cluster', async (story) => {
    await expectSuccess(story, 'promote shop');
    story.app.services.rds.seedProxy(HOME, 'shop-a', 'available');
    await expectSuccess(story, 'failback shop');
  });

  expect(calls).toContain(`step-set-switches rds:RegisterDBProxyTargets ${RDS(HOME)}:target-group:prx-tg-0`);
});
