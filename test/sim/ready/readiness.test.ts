import { beforeAll, expect, test } from 'vitest';
import type { ReadinessFinding } from '../../../core/events/readiness.ts';
import { ANA, approve, askInDialog, BO, STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { hasField, isChecking, offers } from '../../../sandbox/rehearsal/seen.ts';
import { KEY_ID } from '../../../sandbox/world/seed-databases.ts';
import type { View } from '../../../simulator/slack/model.ts';
import { nameCache } from '../followed-advice/account.ts';
import { commandRequest } from '../requests.ts';
import { getNewestOperationId, listStreamEvents, type Stage, setStage } from '../world.ts';

let stage: Stage;
beforeAll(async () => {
  stage = await setStage('readiness');
}, 120_000);

/** As the schedule calls it, every hour. */
const look = () => stage.play(() => stage.world.lambda.invoke(STANDBY, 'muster-readiness', {}));
const written = (name: string) => listStreamEvents(stage.world, stage.world.streams.ready(name));
const posted = () => stage.world.slack.workspace.messages.in(stage.config.slack.channel);

const found = (): readonly ReadinessFinding[] => {
  const newest = written('shop').at(-1);
  return newest?.type === 'readiness-changed' ? newest.data.state.findings : [];
};

async function ask(typed: string): Promise<string> {
  const { world } = stage;
  const before = posted().length;
  const asked_ms = world.clock.now_ms();
  await stage.play(() => world.network.send(commandRequest(world, ANA, typed), { name: 'anybody', region: undefined }));
  await stage.until(() => posted().length > before, 10);
  expect(world.clock.now_ms() - asked_ms).toBeLessThan(3_000);
  return posted().at(-1)?.text ?? '';
}

test('readiness posts no Slack message when every check passes', async () => {
  await look();
  await look();
  expect(written('shop').map(({ data }) => data)).toMatchObject([{ state: { findings: [] } }]);
  expect(written('_runs')).toHaveLength(2);
  expect(posted()).toEqual([]);
  expect(await ask('readiness')).toMatch(/^\*\d of 2 applications .* ready\.\*(?=[\s\S]*shop)(?=[\s\S]*blog)/);
});

test('the readiness run fails if it cannot post to the channel, so that the alarm fires', async () => {
  const { workspace } = stage.world.slack;
  const { spec } = workspace;
  workspace.spec = { ...spec, channels: spec.channels.map((one) => ({ ...one, isArchived: true })) };
  expect((await look()).functionError).toBeDefined();
  workspace.spec = spec;
  expect((await look()).functionError).toBeUndefined();
});

test('readiness posts only one message about a disabled KMS key', async () => {
  stage.world.services.kms.setState(STANDBY, KEY_ID, 'Disabled');
  const before = posted().length;
  stage.world.slack.faults.set('503');
  await look();
  stage.world.slack.faults.set(undefined);
  expect(posted()).toHaveLength(before);
  await look();
  await look();
  expect(posted()).toHaveLength(before + 1);
  const text = await ask('readiness shop');
  expect(text).toContain('aws kms enable-key --region us-west-2');
});

/** These build on each other: the faults of the first stay, so all are in one set of tests. */
const IN_CORE = { tags: 'core' };

test('one readiness run reports both a failure and a warning', IN_CORE, async () => {
  stage.world.services.kms.setState(STANDBY, KEY_ID, 'Disabled');
  stage.world.services.caches.seedCache('us-east-1', 'pages');
  nameCache(stage.world, 'home', 'pages');
  await look();
  expect(found().map(({ verdict, checks }) => `${verdict} ${checks}`)).toEqual([
    'fail kms-keys',
    'warn caches',
    'warn service-settings',
  ]);
});

test('readiness keeps its earlier findings while home is lost', IN_CORE, async () => {
  stage.world.lose('us-east-1');
  const began_ms = stage.world.clock.now_ms();
  await look();
  expect(stage.world.clock.now_ms() - began_ms).toBeLessThan(60_000);
  const text = await ask('readiness shop');
  expect(text).toContain('aws kms enable-key');
  expect(text.match(/:grey_question:/g)).toHaveLength(1);
  const unknown = found().filter(({ verdict }) => verdict === 'unknown');
  expect(unknown).not.toEqual([]);
  // The standby's services answer as before.
  expect(unknown.filter(({ id }) => !id.includes('us-east-1'))).toEqual([]);
});

test(
  'failing readiness checks are shown to the requester, to the approvers and again in preflight',
  IN_CORE,
  async () => {
    const { world, script } = stage;
    const ana = world.person(ANA);
    await stage.play(() => ana.type('/dr promote shop'));
    const hasPlan = (view: View): boolean => hasField('region')(view) && !isChecking(view);
    const dialog = ana.read(await stage.play(() => ana.waitForModal(hasPlan, { timeout_s: 60 })));
    expect(dialog).toContain('Disabled');
    await stage.play(() => askInDialog(script, ana, STANDBY, { reason: 'us-east-1 does not answer' }));
    const request = await stage.play(() => ana.waitForMessage(offers('approve'), { timeout_s: 60 }));
    expect(JSON.stringify(request.blocks)).toContain('Disabled');
    const looked = written('_runs').length;
    await look();
    expect(written('_runs')).toHaveLength(looked);
    const id = getNewestOperationId(world);
    const preflight = () => world.operation(id)?.steps.get('preflight');
    await stage.play(() => approve(script, world.person(BO)));
    await stage.until(() => preflight()?.endedAt !== undefined, 900);
    expect(preflight()?.detail).toContain('Disabled');
  },
);
