import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import type { Placement } from '../../../core/plan/placement/placement.ts';
import { summarizeUsers } from '../../../core/plan/placement/users.ts';
import { evaluateAvailability } from '../../../core/watch/availability.ts';
import { extractResponseFacts } from '../../../lambdas/aws/response-facts.ts';
import { sendHttpsRequest } from '../../../lambdas/aws/web.ts';
import { createTimeoutError } from '../../../lambdas/base/errors.ts';
import { addTestWrite, addTestWriteEvenIfLost } from '../../../lambdas/evidence/test-write.ts';
import { getShop } from '../../core/fixture.ts';
import {
  buildCountedPlacement,
  buildPlacement,
  HOME,
  type PlacementScene,
  STANDBY,
  withRegion,
} from '../../core/placements.ts';

vi.mock('../../../lambdas/aws/web.ts', () => ({
  resolveFirstAddress: async () => '127.0.0.1',
  sendHttpsRequest: vi.fn(),
}));

const send = vi.mocked(sendHttpsRequest);
const toResponse = (status: number) => ({
  status,
  ...extractResponseFacts({}, 'a secret'),
  answeredAt: '',
  took_ms: 1,
});
const AT_REST = { operations: [] };
const silentRds = buildPlacement({ home: 'api-silent' });

function withSwitch(leadsTo: readonly string[] | 'unread', scene: PlacementScene = {}): Placement {
  const placement = buildPlacement(scene);
  const observed = leadsTo === 'unread' ? unknown('no answer', 'silent') : known({ leadsTo });
  return { ...placement, switches: { db: { ...observed, at: placement.at } } };
}

beforeEach(() => {
  send.mockReset().mockResolvedValue(toResponse(200));
});

test.each([
  [204, 'all', 'at-risk'],
  [302, 'unknown', 'at-risk'],
  [403, 'unknown', 'at-risk'],
  [503, 'none', 'not-served'],
])('HTTP %i from the test write sets `canWrite` to `%s`', async (status, canWrite, availability) => {
  send.mockResolvedValue(toResponse(status));
  const placement = await addTestWrite(silentRds, getShop(), AT_REST);
  expect(summarizeUsers(placement).canWrite).toBe(canWrite);
  expect(evaluateAvailability(placement, getShop(), HOME)).toBe(availability);
  expect(JSON.stringify(placement)).not.toContain('a secret');
  expect(send).toHaveBeenCalledOnce();
});

test.each([
  ['a time-out', createTimeoutError('no answer from 127.0.0.1 within 3 s'), 3_000, 'none'],
  ['a short time-out', createTimeoutError('no answer from 127.0.0.1 within 0.6 s'), 600, 'unknown'],
  ['a time-out in other words', createTimeoutError('it took too long'), 3_000, 'none'],
  ['a broken connection', Object.assign(new Error('reset'), { code: 'ECONNRESET' }), 3_000, 'none'],
  ['a refused connection', Object.assign(new Error('no answer'), { code: 'ECONNREFUSED' }), 3_000, 'unknown'],
  ['a bad certificate', Object.assign(new Error('expired'), { code: 'CERT_HAS_EXPIRED' }), 3_000, 'unknown'],
])('derives whether users can write from a test write that fails with %s', async (_, error, timeout_ms, canWrite) => {
  send.mockRejectedValue(error);
  expect(summarizeUsers(await addTestWrite(silentRds, getShop(), AT_REST, timeout_ms)).canWrite).toBe(canWrite);
});

test.each<[string, Placement, number, string]>([
  ['all is well', withSwitch([HOME]), 0, 'all'],
  ['only the follower’s RDS is silent', buildPlacement({ standby: 'api-silent' }), 0, 'all'],
  ['a failback has left the standby stale', withSwitch([HOME], { writer: STANDBY, oldRegion: HOME }), 0, 'all'],
  ['the health endpoint fails', withSwitch([STANDBY], { home: 'failing' }), 0, 'none'],
  ['the users’ name is closed to Muster', buildPlacement({ home: 'api-silent', users: 'silent' }), 0, 'unknown'],
  ['a switch leads to a second writer', withSwitch([STANDBY], { writer: STANDBY, oldRegion: HOME }), 0, 'unknown'],
  ['a switch may lead to a second writer', withSwitch('unread', { writer: STANDBY, oldRegion: HOME }), 0, 'unknown'],
  ['RDS throttles', buildPlacement({ home: 'api-throttled' }), 1, 'all'],
  ['RDS names no writer', buildPlacement({ writer: 'unknown' }), 1, 'all'],
  ['a switch leads elsewhere', withSwitch([STANDBY]), 1, 'all'],
  ['a switch leads nowhere, without a database', withSwitch([], { writer: 'none' }), 1, 'all'],
  ['a switch is unread', withSwitch('unread'), 1, 'all'],
])('a test write is sent only when needed: %s', async (_, placement, count, canWrite) => {
  expect(summarizeUsers(await addTestWrite(placement, getShop(), AT_REST)).canWrite).toBe(canWrite);
  expect(send).toHaveBeenCalledTimes(count);
});

const MOVE = { plan: { from: HOME, to: STANDBY }, steps: new Map([['preflight', { status: 'done' }]]) };

test.each([
  ['incompatible-network', 'unknown'],
  ['rebooting', 'unknown'],
  ['stopped', 'none'],
])('without a test write, a writer that is %s behind a healthy application means `%s`', async (status, canWrite) => {
  const withStatus = (placement: Placement): Placement =>
    withRegion(placement, HOME, { cluster: { ...known({ status, isDown: true }), at: placement.at } });
  const moving = await addTestWrite(withStatus(buildPlacement()), getShop(), {
    operations: [MOVE as unknown as Operation],
  });
  const detached = withStatus(buildPlacement({ writer: STANDBY, hasNoFollower: true, oldRegion: HOME }));

  expect([moving, detached].map((placement) => summarizeUsers(placement).canWrite)).toEqual([canWrite, canWrite]);
  // The doubt silences no one.
  expect(summarizeUsers(moving).isOutageUntested).toBe(canWrite === 'unknown' || undefined);
  expect(evaluateAvailability(detached, getShop(), HOME)).toBe(canWrite === 'unknown' ? 'at-risk' : 'not-served');
  expect(send).not.toHaveBeenCalled();
});

test('no test write is sent once a move has begun', async () => {
  await addTestWrite(silentRds, getShop(), { operations: [MOVE as unknown as Operation] });
  expect(send).not.toHaveBeenCalled();
});

test('one failed test write during intermittent errors does not count as a total outage', async () => {
  send.mockResolvedValueOnce(toResponse(503));
  const placement = await addTestWrite(buildCountedPlacement(7, 10, { home: 'api-silent' }), getShop(), AT_REST);
  expect(summarizeUsers(placement).canWrite).toBe('some');
  expect(send).toHaveBeenCalledTimes(2);
});

test.each([
  [1, 'some'],
  [19, 'some'],
  [20, 'none'],
])('if %i test writes hang during intermittent errors, %s of the users can write', async (count, canWrite) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const hang = (): Promise<never> =>
    new Promise((_, reject) => setTimeout(reject, 3_000, createTimeoutError('no answer from 127.0.0.1 within 3 s')));
  for (let index = 0; index < count; index += 1) send.mockImplementationOnce(hang);
  const placement = addTestWrite(buildCountedPlacement(7, 10, { home: 'api-silent' }), getShop(), AT_REST);
  await vi.advanceTimersByTimeAsync(6_000);
  expect(summarizeUsers(await placement).canWrite).toBe(canWrite);
});

test.each<[string, PlacementScene, string | undefined]>([
  ['the writer’s region is lost', { home: 'lost', users: 'ok' }, 'not-served'],
  ['the writer is down', { home: 'database-down', dns: 'unknown' }, 'not-served'],
  ['a region can write', { standby: 'failing' }, undefined],
  ['both load balancers are closed to Muster', { home: 'silent', standby: 'silent', users: 'ok' }, undefined],
  ['only resolvers and APIs are silent', { home: 'api-silent', dns: 'unknown' }, undefined],
])('availability is evaluated without routing information when %s', (_, scene, availability) => {
  const placement = buildPlacement(scene);
  const dns = { ...unknown('the switch is silent'), at: placement.at };
  expect(evaluateAvailability({ ...placement, dns }, getShop(), HOME)).toBe(availability);
});

test.each([
  [200, 'at-risk'],
  [403, 'not-served'],
  [503, 'not-served'],
])(
  'with the writer’s region unreachable, HTTP %i from a write through the standby means `%s`',
  async (status, availability) => {
    send.mockResolvedValue(toResponse(status));
    const lost = buildPlacement({ home: 'lost', dns: [STANDBY], takesRemoteWrites: true });
    expect(evaluateAvailability(await addTestWriteEvenIfLost(lost, getShop(), AT_REST), getShop(), HOME)).toBe(
      availability,
    );
  },
);
