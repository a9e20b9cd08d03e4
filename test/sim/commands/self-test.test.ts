import { randomUUID } from 'node:crypto';
import { beforeAll, describe, expect, type MockInstance, test, vi } from 'vitest';
import { parseOperationKind } from '../../../core/base/kinds.ts';
import { STEP_DEFINITIONS } from '../../../core/flows/registry.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { SELF_TEST_USER } from '../../../core/operation/self-test.ts';
import { SELF_TEST_DOCS_SECTION } from '../../../core/status/self-test/self-test-message.ts';
import { ANA, CHEN, HOME, STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { refusalOf } from '../../../sandbox/rehearsal/refused.ts';
import { isTrialCall } from '../../../sandbox/world/harmless-calls.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import type { World } from '../../../sandbox/world/world.ts';
import type { Operation as ServiceOperation } from '../../../simulator/aws/service.ts';
import * as forged from '../../../simulator/slack/forged.ts';
import { interactionBody } from '../../../simulator/slack/payloads.ts';
import type { WireRequest } from '../../../simulator/wire.ts';
import { askedFor } from '../pending.ts';
import {
  actionPayload,
  actionRequest,
  commandRequest,
  expectUnchanged,
  post,
  signed,
  typeCommand,
} from '../requests.ts';
import { listStreamEvents, type Stage, setStage } from '../world.ts';

/** Every self-test that the ledger knows, oldest first. */
const tests = (world: World): readonly Operation[] =>
  world
    .operationIds()
    .filter((id) => parseOperationKind(id) === 'self-test')
    .flatMap((id) => world.operation(id) ?? [])
    .sort((a, b) => a.request.draftedAt.localeCompare(b.request.draftedAt));

const run = (stage: Stage): Promise<unknown> =>
  stage.play(() => stage.world.lambda.invoke(STANDBY, 'muster-self-test', {}));

/** What looks at applications and home on any day: their archive, the reconciler and the hourly look for readiness. */
const BESIDE = /^muster-(archive|reconciler|readiness)$/;

/** What the function counted last. */
function counted(world: World): { readonly SelfTestPassed?: number; readonly why?: string } {
  const line = world.lambda.logs.findLast(({ message }) => message.includes('SelfTestPassed'));
  return JSON.parse(line?.message ?? '{}') as { SelfTestPassed?: number };
}

const channelTexts = ({ world, config }: Stage): readonly string[] =>
  world.slack.workspace.messages.in(config.slack.channel).map(({ text }) => text);

async function store(stage: Stage, name: string, value: string): Promise<void> {
  const { world } = stage;
  const put = world.services.secrets.service.operations['PutSecretValue'];
  const caller = { name: 'person:admin', region: undefined };
  await put?.(
    { SecretId: name, SecretString: value, ClientRequestToken: randomUUID() },
    { clock: world.clock, random: world.random, accountId: '111122223333', region: STANDBY, caller },
  );
  // What functions keep of a secret is old by then.
  await stage.pass(6 * 60);
}

test('the status shows when Slack last delivered a command', async () => {
  const stage = await setStage('self-test/last-command');
  const terminal = new TerminalUser(stage.world, stage.config.people['ana']?.aws?.[0] ?? '');
  const commandAt = async () =>
    JSON.parse((await stage.play(() => terminal.type('status', { json: true }))).out).selfTest.commandAt;
  expect(await commandAt()).toBeNull();
  const typed_ms = stage.world.clock.now_ms();
  await stage.play(() => stage.world.person(ANA).type('/dr help'));
  await stage.pass(3600);
  const at_ms = Date.parse(await commandAt());
  expect(at_ms - typed_ms).toBeGreaterThanOrEqual(0);
  expect(at_ms - typed_ms).toBeLessThan(30_000);
});

describe('the self-test of a healthy deployment', () => {
  let stage: Stage;
  let invoke: MockInstance<World['lambda']['invoke']>;
  beforeAll(async () => {
    stage = await setStage('self-test');
    invoke = vi.spyOn(stage.world.lambda, 'invoke');
    await stage.until(() => tests(stage.world)[0]?.ended !== undefined, 8 * 3600);
    await stage.pass(30);
  }, 120_000);

  test('the scheduled self-test passes', () => {
    expect(tests(stage.world)).toHaveLength(1);
    expect(tests(stage.world)[0]?.ended?.outcome).toBe('succeeded');
    expect(tests(stage.world)[0]?.request.draftedAt).toMatch(/T09:1[78]:/);
    expect(counted(stage.world).SelfTestPassed).toBe(1);
  });

  test('the self-test invokes the function of every step', () => {
    const called = invoke.mock.calls.map(([, name]) => name);
    expect(STEP_DEFINITIONS.filter(({ id }) => !called.includes(`muster-step-${id}`))).toEqual([]);
  });

  test('the self-test exercises the lock, the quorum, the execution and the message', { tags: 'core' }, () => {
    const { world } = stage;
    const [one] = tests(world);
    const id = one?.id ?? '';
    expect(listStreamEvents(world, world.streams.app('self-test')).map(({ type }) => type)).toEqual([
      'operation-started',
    ]);
    expect(one?.rounds[0]?.votes.map(({ identity }) => identity)).toEqual(['self-test']);
    expect(one?.rounds[0]?.decision).toMatchObject({ outcome: 'approved', by: ['self-test'] });
    expect(listStreamEvents(world, world.streams.view(id)).map(({ type }) => type)).toContain('message-posted');
    const execution = world.stepFunctions.executions(STANDBY).find(({ name }) => name === id);
    expect(execution?.status).toBe('SUCCEEDED');
  });

  test('the self-test touches neither application resources nor the home region', () => {
    const application = ['rds', 'ecs', 's3', 'route-53', 'application-auto-scaling'];
    const mine = stage.world.calls.filter((call) => call.caller.name.startsWith('muster-') && !isTrialCall(call));
    expect(mine.filter(({ service, caller }) => application.includes(service) && !BESIDE.test(caller.name))).toEqual(
      [],
    );
    expect(mine.filter(({ region, caller }) => region === HOME && !BESIDE.test(caller.name))).toEqual([]);
  });

  test('the self-test posts one message, without a thread or a button', () => {
    const messages = stage.world.slack.workspace.messages.in(stage.config.slack.channel);
    const [message, ...more] = messages.filter(({ text }) => text.startsWith('Self-test'));
    expect(more).toEqual([]);
    expect(message?.text).toMatch(/\d+ s\b/);
    expect(JSON.stringify(message?.blocks)).not.toContain('"button"');
  });

  test('/dr abort has no effect on a self-test', async () => {
    const id = tests(stage.world)[0]?.id ?? '';
    const told = await expectUnchanged(stage, () => typeCommand(stage, ANA, `/dr abort ${id}`));
    expect(told.all).toContain(id);
    expect(told.all).not.toMatch(refusalOf('not-listed'));
  });

  test('a self-test that passed is in the details, and not on the board', async () => {
    const board = await typeCommand(stage, ANA, '/dr status');
    expect(board.ephemeral.join('\n')).not.toContain('Self-test');

    const { ephemeral } = await typeCommand(stage, ANA, '/dr status shop details');
    expect(ephemeral.join('\n')).toMatch(/\*Self-test:\* passed <!date/);
  });
});

describe('the self-test under faults', () => {
  let stage: Stage;
  beforeAll(async () => {
    stage = await setStage('self-test-dead');
  });

  test('the self-test detects an unresponsive receiver', async () => {
    const { host } = new URL(stage.world.deployment.requestUrl);
    stage.world.network.faults.setHost(host, 'hang');
    await run(stage);
    stage.world.network.faults.setHost(host, undefined);
    expect(counted(stage.world)).toMatchObject({ SelfTestPassed: 0 });
    expect(counted(stage.world).why).toMatch(/receiver/);
  });

  test('the self-test fails if the Slack bot token is revoked', async () => {
    await store(stage, 'muster/slack-bot-token', 'xoxb-revoked');
    await run(stage);
    expect(counted(stage.world)).toMatchObject({ SelfTestPassed: 0 });
    expect(tests(stage.world).at(-1)?.ended?.outcome).not.toBe('succeeded');
    expect(channelTexts(stage)).toEqual([]);
    await store(stage, 'muster/slack-bot-token', stage.world.slack.workspace.spec.botToken);
    const { ephemeral } = await typeCommand(stage, ANA, '/dr status');
    expect(ephemeral.join('\n')).toContain(SELF_TEST_DOCS_SECTION.split(',')[0]);
  });

  test('the self-test passes after its key is rotated', async () => {
    await store(stage, 'muster/self-test-key', 'another-key');
    await run(stage);
    expect(counted(stage.world).SelfTestPassed).toBe(1);
  });

  test('the self-test passes despite a five-minute Slack outage', async () => {
    const now_ms = stage.world.clock.now_ms();
    stage.world.slack.faults.down(now_ms, now_ms + 5 * 60_000, 'hang');
    await run(stage);
    expect(counted(stage.world).SelfTestPassed).toBe(1);
  });

  test('a second concurrent self-test is refused', async () => {
    stage.world.slack.faults.set('503');
    const first = stage.world.lambda.invoke(STANDBY, 'muster-self-test', {});
    await stage.pass(60);
    await run(stage);
    stage.world.slack.faults.set(undefined);
    await stage.play(() => first);
    expect(tests(stage.world).at(-1)?.ended?.outcome).toBe('refused');
  });
});

describe('the self-test’s signing key', () => {
  let stage: Stage;
  let key: string;
  beforeAll(async () => {
    stage = await setStage('self-test-key');
    stage.world.lose(HOME);
    const get = stage.world.services.secrets.service.operations['GetSecretValue'] as ServiceOperation;
    const { clock, random } = stage.world;
    const caller = { name: 'person:thief', region: undefined };
    const call = { clock, random, accountId: '111122223333', region: STANDBY, caller };
    key = ((await get({ SecretId: 'muster/self-test-key' }, call)) as { SecretString: string }).SecretString;
  });

  const bodyOf = (request: WireRequest): string => new TextDecoder().decode(request.body);
  const withKey = (request: WireRequest): WireRequest => {
    const again = forged.withBody(request, bodyOf(request), key);
    return { ...again, headers: { ...again.headers, 'x-muster-self-test': 'yes' } };
  };
  const asActor = (text: string): WireRequest => commandRequest(stage.world, ANA, text, { user_id: SELF_TEST_USER });

  /** Behind the receiver, as a caller with the right to invoke the function. */
  const behind = async (
    name: 'command' | 'approve',
    kind: 'command' | 'action' | 'submission',
    request: WireRequest,
  ) => {
    const handed = {
      body: bodyOf(request),
      timestamp: request.headers['x-slack-request-timestamp'],
      signature: request.headers['x-slack-signature'],
    };
    const answer = await stage.play(() =>
      stage.world.lambda.invoke(STANDBY, `muster-${name}`, { kind, signed: handed }),
    );
    await stage.pass(20);
    return answer;
  };

  test.each(['promote shop', 'status', 'abort promote-shop-20261120-0300-0000', 'self-test now', 'help'])(
    '/dr %s is rejected if it is signed with the self-test key',
    async (text) => {
      for (const request of [asActor(text), commandRequest(stage.world, ANA, text)]) {
        await expectUnchanged(stage, () => post(stage, withKey(request)));
        const answer = await expectUnchanged(stage, () => behind('command', 'command', withKey(request)));
        expect(answer.payload).toContain('errorMessage');
      }
    },
  );

  test('no one can start a self-test by typing a command', async () => {
    const told = await expectUnchanged(stage, () => typeCommand(stage, ANA, '/dr self-test'));
    expect(told.all).toMatch(/self-test/);
    expect(tests(stage.world)).toEqual([]);
  });

  test('the self-test key cannot approve a real promote', async () => {
    const pending = await askedFor(stage);
    const { rounds } = stage.world.operation(pending.operation) ?? { rounds: [] };
    const ids = { operation: pending.operation, kind: 'approve', round: 1, nonce: rounds[0]?.nonce };
    const confirmation = (user: string): WireRequest => {
      const team = stage.config.slack.team_id;
      const view = { id: 'V0THIEF', callback_id: 'confirm', private_metadata: JSON.stringify(ids), blocks: [] };
      const values = { region: { value: { type: 'plain_text_input', value: STANDBY } } };
      const who = { api_app_id: stage.config.slack.app_id, team: { id: team }, user: { id: user, team_id: team } };
      return signed(
        stage.world,
        interactionBody({ type: 'view_submission', ...who, view: { ...view, state: { values } } }),
      );
    };
    for (const user of [SELF_TEST_USER, CHEN]) {
      const pressed = actionRequest(stage.world, actionPayload(stage.world, user, pending.request(), 'approve'));
      for (const [kind, request] of [
        ['action', withKey(pressed)],
        ['submission', withKey(confirmation(user))],
      ] as const) {
        await post(stage, request);
        for (const name of ['command', 'approve'] as const) {
          const answer = await behind(name, kind, request);
          expect(answer.payload).toContain('errorMessage');
        }
      }
    }
    // Even with Slack's own signature, its actor is no person.
    await post(stage, confirmation(SELF_TEST_USER));
    expect(listStreamEvents(stage.world, stage.world.streams.vote(pending.operation))).toEqual([]);
    // And this is what would have counted, were it a person's.
    await post(stage, confirmation(CHEN));
    const votes = listStreamEvents(stage.world, stage.world.streams.vote(pending.operation));
    expect(votes.map((event) => event.type === 'vote' && event.data.accepted)).toEqual([true]);
  });
});
