import { expect, test } from 'vitest';
import { MUSTER_IDENTITY } from '../../../../core/operation/armed.ts';
import { requestArmedPromote } from '../../../../lambdas/watch/armed/request.ts';
import { buildTestConfig, HOME, OPERATION_ID, STANDBY, timeAt } from '../../../core/fixture.ts';
import { textContaining } from '../../../core/text-containing.ts';
import { clientError, type FakeAwsAnswer, fakeAws, listInputs, timeoutError } from '../../aws.ts';
import { fakeNetwork } from '../../web.ts';
import { armedConfig, createWorld, event, finish, requestBy, type Timed, useLostHome, type World } from './fixture.ts';

useLostHome();

const NO_DATABASE = armedConfig({ database: { kind: 'none' } });
const DISARMED = buildTestConfig();
const LOCK = event('lock-set', { reason: 'a migration', command: 'c' }, 0);
const hold = (why: string, says: string) => ({ does: 'hold', why, says: textContaining(says) });

async function request(world: World, application = 'shop', answers: Record<string, FakeAwsAnswer> = {}) {
  const calls = fakeAws({
    DescribeServices: (_: never, { region }) =>
      region === HOME ? timeoutError() : { services: [{ status: 'ACTIVE', desiredCount: 1, runningCount: 1 }] },
    StartExecution: {},
    ...answers,
  });
  const decision = await finish(requestArmedPromote(world, application));
  return { decision, calls, started: listInputs(calls, 'StartExecution').map(({ name }) => String(name)) };
}

test('automatic failover requests a forced promote as Muster without casting a vote', async () => {
  const world = createWorld(0, [], NO_DATABASE);
  const { decision, started } = await request(world);
  expect([decision, started]).toEqual([{ does: 'move' }, [expect.stringMatching(/^promote-shop-20261120-2314-/)]]);
  const [id = ''] = started;
  const plan = { kind: 'promote', forced: true, from: HOME, to: STANDBY };
  expect(world.read(world.ledger.op(id))).toMatchObject([
    { type: 'operation-drafted', data: { requester: MUSTER_IDENTITY, choices: [{ plan }] } },
    { type: 'draft-seen-again' },
    {
      type: 'operation-requested',
      by: MUSTER_IDENTITY,
      data: { reason: expect.stringMatching(/us-east-1 is silent.*us-west-2/) },
    },
  ]);
  expect(world.read(world.ledger.vote(id))).toEqual([]);
});

test('automatic failover does not start if the home region answers a final health probe', async () => {
  fakeNetwork.ask = () => ({ status: 503 });
  expect(await request(createWorld(0, [], NO_DATABASE))).toMatchObject({ decision: { does: 'hold' }, started: [] });
});

test('automatic failover does not start if the application is locked during planning', async () => {
  const world = createWorld(0, [], NO_DATABASE);
  const { ask } = fakeNetwork;
  fakeNetwork.ask = (sent) => {
    world.ledger.put(world.ledger.lock('shop'), LOCK.event);
    return ask(sent);
  };
  expect(await request(world)).toMatchObject({ decision: hold('locked', 'locked'), started: [] });
});

test('automatic failover defers to operators when no plan is possible', async () => {
  const { decision, started } = await request(createWorld(0));
  expect([decision, started]).toEqual([
    { does: 'hold', why: 'needs-people', says: expect.stringMatching(/[^.]$/) },
    [],
  ]);
});

test.each(['shop', 'unknown'])(
  'automatic failover makes no AWS call for the application "%s", which does not set `armed`',
  async (name) => {
    expect(await request(createWorld(0, [], DISARMED), name)).toMatchObject({
      decision: hold('needs-people', 'not armed'),
      calls: [],
    });
  },
);

test('automatic failover makes no AWS call while another operation is running', async () => {
  expect(await request(createWorld(10, requestBy('ana')))).toMatchObject({
    decision: hold('busy', 'promote'),
    calls: [],
  });
});

test('the limit of one automatic failover in 24 hours applies despite many newer manual requests', async () => {
  const expired = (requester: string, at_s: number): Timed[] =>
    [...requestBy(requester), event('operation-ended', { outcome: 'expired', why: '' }, 0)].map((one) => ({
      ...one,
      at: timeAt(at_s),
    }));
  const world = createWorld(0, expired(MUSTER_IDENTITY, -86_399));
  for (const nth of [1, 2, 3, 4, 5]) world.start(`${OPERATION_ID.slice(0, -1)}${nth}`, expired('ana', -86_000));
  expect(await request(world)).toMatchObject({ decision: hold('used', '24 hours'), calls: [] });
});

test.each<[string, 'lock' | 'app', (world: World) => void]>([
  ['locked', 'lock', ({ ledger }) => ledger.put(ledger.lock('shop'), LOCK.event)],
  ['busy', 'app', (world) => world.start(OPERATION_ID, requestBy('ana'))],
])('automatic failover backs off as `%s` when it loses a race with an operator', async (why, stream, act) => {
  const world = createWorld(0, [], NO_DATABASE);
  const append: World['ledger']['append'] = (name, ...rest) => {
    if (name === world.ledger[stream]('shop')) act(world);
    return world.ledger.append(name, ...rest);
  };
  expect(await request({ ...world, ledger: { ...world.ledger, append } })).toMatchObject({
    decision: { does: 'hold', why },
    started: [],
  });
});

test('automatic failover does not report a move if the state machine is not running', async () => {
  const answers = { StartExecution: clientError('ExecutionAlreadyExists'), DescribeExecution: { status: 'FAILED' } };
  const { decision } = await request(createWorld(0, [], NO_DATABASE), 'shop', answers);
  expect(decision).toEqual(hold('needs-people', 'already over'));
});
