import { expect, test } from 'vitest';
import type { Stream } from '../../../core/base/streams.ts';
import type { NewEvent } from '../../../core/events/events.ts';
import { createNextEvent, serializeEvent } from '../../../core/ledger/chain.ts';
import { buildLedgerPolicy } from '../../../sandbox/world/policies.ts';
import { ACCOUNT } from '../../../sandbox/world/world.ts';
import type { Item } from '../../../simulator/aws/services/dynamodb/values.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { playWithinRules } from '../within-rules.ts';

/** A person with every right adds items to the ledger's table. Muster would act on each, so the table refuses them. */
const HOME = 'us-east-2';
const STANDBY = 'us-west-2';
const AT_HOME = [`${HOME} ok>${HOME}`];
const AT_STANDBY = [`${STANDBY} ok>${STANDBY}`];

interface Writer {
  put(item: Item): Promise<void>;
  add(stream: Stream, type: string, data: object): Promise<void>;
}

/** Plays a story, and expects that the table's policy refused each of the writer's items. */
async function play(shape: ShapeWord[], tell: (story: Story, writer: Writer) => Promise<void>): Promise<void> {
  const answers: string[] = [];
  await playWithinRules(buildShape(shape), (story) => {
    const put: Writer['put'] = async (Item) => {
      const { service } = story.world.services.dynamodb;
      const call = story.callByHand(STANDBY, service, 'PutItem', { TableName: 'muster-ledger', Item });
      answers.push(await call.then(() => 'written', String));
    };
    return tell(story, { put, add: (stream, type, data) => put(buildItem(story, stream, type, data)) });
  });
  expect(answers).not.toEqual([]);
  for (const answer of answers) expect(answer).toContain('explicit deny in a resource-based policy');
}

/** Returns the stream's next event, well formed but unsigned. */
function buildItem(story: Story, stream: Stream, type: string, data: object): Item {
  const at = new Date(story.now_ms()).toISOString();
  const last = story.world.ledger().get(stream)?.at(-1);
  const event = createNextEvent(stream, last, { type, by: 'ana', data } as NewEvent, `by-hand-${type}`, at);
  return {
    stream: { S: stream },
    seq: { N: String(event.seq) },
    id: { S: event.id },
    type: { S: type },
    at: { S: at },
    body: { S: serializeEvent(event) },
    mac: { S: Buffer.alloc(32, 'x').toString('base64url') },
  };
}

async function request(story: Story) {
  await story.ask('promote shop');
  await story.wait(0.5);
  const operation = story.findOpenOperation();
  if (operation === undefined) throw new Error('no operation is open');
  return { plan: operation.plan, stream: story.world.streams.op(operation.id) };
}

/** Loses the home region, and expects that a promote brings the users to the standby. */
async function rescue(story: Story): Promise<void> {
  story.setHomeServes(false);
  await story.run('promote shop');
  await story.wait(2);
  expect(story.readUsers()).toEqual(AT_STANDBY);
}

test('items that approve a request do not stop a healthy home', () =>
  play(['aurora', 'ecs', 'record', 'worker'], async (story, { add }) => {
    const { plan, stream } = await request(story);
    const records = story.world.ledger().get(stream);
    const asked = records?.find(({ event }) => event.type === 'approval-asked')?.event.data;
    await add(stream, 'approval-asked', { ...asked, round: 2, plan: { ...plan, forced: true } });
    await add(stream, 'approval-decided', { round: 2, decision: 'approved', by: ['ana', 'bo'] });
    await add(stream, 'step-done', { step: 'switch-traffic', outcome: 'done', detail: '', data: { pinned: true } });
    await story.wait(3);
    expect(story.readUsers()).toEqual(AT_HOME);

    await story.people.attend('approve', 60);
    await story.wait(2);
    expect(story.readUsers()).toEqual(AT_STANDBY);
  }));

test('an item with a "before" value does not point the name elsewhere when people decline', () =>
  play(['aurora', 'ecs', 'record'], async (story, { add }) => {
    const readRecord = async () => {
      const input = { HostedZoneId: 'Z0EXAMPLE1' };
      const zone = await story.callByHand('us-east-1', story.world.route53.service, 'ListResourceRecordSets', input);
      const { ResourceRecordSets } = zone as { ResourceRecordSets: { Name: string; Type: string }[] };
      return ResourceRecordSets.find(({ Name, Type }) => Name === 'shop.example.com.' && Type === 'A');
    };
    const { stream } = await request(story);
    const after = await readRecord();
    const before = { Name: after?.Name, Type: 'A', TTL: 86_400, ResourceRecords: [{ Value: '203.0.113.7' }] };
    const resource = { kind: 'record', name: 'shop.example.com' };
    await add(stream, 'step-acting', {
      step: 'early-traffic',
      act: { kind: 'point-names', names: [], target: '' },
      change: { resource, region: 'us-east-1', before: '', after: '', sets: [{ before, after }] },
    });
    await story.people.attend('decline', 2);
    await story.wait(2);
    expect(await readRecord()).toEqual(after);
    expect(story.findOpenOperation()).toBeUndefined();
    await rescue(story);
  }));

test('an item does not end the fence of an approved promote', () =>
  play(['aurora-cluster', 'ecs', 'record'], async (story, { add }) => {
    await rescue(story);
    story.setHomeServes(true);
    await story.wait(3);
    const stream = story.world.streams.op(story.listOperations().at(-1)?.id ?? '');
    await add(stream, 'fence-lifted', { cause: 'said-so', why: '', restores: true });
    await story.wait(3);
    const input = { cluster: 'shop', services: ['web'] };
    const atHome = await story.callByHand(HOME, story.world.services.ecs.service, 'DescribeServices', input);
    expect(atHome).toMatchObject({ services: [{ desiredCount: 0 }] });
    expect(story.readUsers()).toEqual(AT_STANDBY);
  }));

test('an item does not mute the pages', () =>
  play(['aurora', 'ecs', 'record'], async (story, { add }) => {
    const mute = { until: '2099-01-01T00:00:00.000Z', reason: '', command: 'x' };
    await add(story.world.streams.lock('shop'), 'mute-set', mute);
    expect(story.pages).toEqual([]);
    story.app.fail(HOME, { status: 503 });
    await story.wait(5);
    expect(story.pages).toContainEqual(expect.stringContaining('shop'));
  }));

test('a copy of the ledger of a promoted staging does not stop production’s home', async () => {
  const shape: ShapeWord[] = ['no-db', 'ecs', 'stop'];
  let items: readonly Item[] = [];
  const promoteStaging = async (story: Story) => {
    await rescue(story);
    items = story.world.deployment.table.items().filter(({ stream }) => /^(app|op|vote|abort)#/.test(stream?.S ?? ''));
  };
  await playWithinRules(buildShape(shape), promoteStaging, { seed: 'staging' });

  await play(shape, async (story, { put }) => {
    for (const item of items) await put(item);
    await story.wait(4);
    expect(story.readUsers()).toEqual(AT_HOME);
    await rescue(story);
  });
});

test('an item without a MAC does not block a promote', () =>
  play(['aurora', 'ecs', 'record'], async (story, { put }) => {
    const { mac: _, ...item } = buildItem(story, story.world.streams.app('shop'), 'test', {});
    await put(item);
    await rescue(story);
  }));

test('a story breaks a rule if the policy locks out a role, even one whose events it does not need', async () => {
  const broken = await tellStory(buildShape(['no-db', 'ecs', 'record']), async (story) => {
    const { config, deployment } = story.world;
    const policy = JSON.stringify(buildLedgerPolicy(config, ACCOUNT));
    // Of the roles that append in this story, the pattern misses only `notify`.
    const roles = ['command', 'step-*', 'watch', 'readiness', 'reconciler'].map(
      (name) => `"arn:aws:iam::${ACCOUNT}:role/muster-${name}-${STANDBY}"`,
    );
    deployment.table.setPolicy(JSON.parse(policy.replace(/"[^"]*\*muster-[^"]*"/, roles.join())));
    await story.ask('promote shop');
    await story.wait(1);
  });
  const lockOuts = broken.filter(({ rule }) => rule === 'ledger-whole').map(({ detail }) => detail.split(':')[0]);
  expect(new Set(lockOuts)).toEqual(new Set(['muster-notify is locked out']));
});
