import { afterEach, beforeEach, vi } from 'vitest';
import type { Config } from '../../../../core/base/config/schema.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import type { Stream } from '../../../../core/base/streams.ts';
import { READINESS_RUNS_KEY } from '../../../../core/base/streams.ts';
import type { NewEvent } from '../../../../core/events/events.ts';
import type { RecordedPlacement } from '../../../../core/evidence/placement-history.ts';
import { MUSTER_IDENTITY } from '../../../../core/operation/armed.ts';
import { createTerms } from '../../../../core/plan/terms.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  eventAt,
  getShop,
  HOME,
  listRequestEvents,
  OPERATION_ID,
  STANDBY,
  timeAt,
} from '../../../core/fixture.ts';
import { type FakeAwsCall, listInputs } from '../../aws.ts';
import { createMemoryLedger, ENVIRONMENT } from '../../memory-ledger.ts';
import { fakeNetwork, stubNetwork } from '../../web.ts';

export type Timed = ReturnType<typeof eventAt>;

export const armedConfig = (change: object = {}): Config =>
  buildTestConfig(({ applications: { shop: app } }) => {
    Object.assign(app, { armed: {}, traffic: { ...(app['traffic'] as object), homeCheckId: 'home' } }, change);
  });
export const CONFIG = armedConfig();
export const APP = getShop(CONFIG);
const TERMS = createTerms(CONFIG, 'promote', 'shop');
export const PLANNED = buildPlanAndFacts('lost', {
  terms: TERMS,
  topology: { since: { outage: timeAt(-9), homeLost: timeAt(-9) } },
});

export const event = <T extends NewEvent['type']>(
  type: T,
  data: Extract<NewEvent, { type: T }>['data'],
  at_s: number,
): Timed => eventAt({ type, by: 'muster', data } as NewEvent, at_s);

export const requestBy = (requester: string): readonly Timed[] =>
  listRequestEvents(PLANNED.plan, PLANNED.facts, requester, TERMS);
/** Muster has asked at second 6. */
export const REQUESTED = [...requestBy(MUSTER_IDENTITY), event('approval-waiting', { round: 1, token: 'token' }, 6)];
/** Its veto window ends at second 70. */
export const ANNOUNCED = [...REQUESTED, event('armed-announced', { via: 'page', at: timeAt(7) }, 7)];
export const APPROVED = [
  ...ANNOUNCED,
  event('approval-decided', { round: 1, decision: 'approved', by: [MUSTER_IDENTITY], votes: { seq: 0, mac: '' } }, 71),
];

/** A check of the watch: home has been silent since second -100, and Route 53 has moved the users. */
export function silentCheck(at_s: number): RecordedPlacement {
  const at = timeAt(at_s);
  const home = {
    frontDoor: { ...known({ result: 'silent' as const, detail: '' }), at },
    services: { web: { ...unknown('', 'silent'), at } },
    workers: {},
  };
  const placement = { at, dns: { ...known([STANDBY]), at }, users: { ...unknown(''), at }, regions: { [HOME]: home } };
  return { placement, lostSince: { [HOME]: timeAt(-100) }, routedWhileUp: [HOME] };
}

/**
 * Builds the ledger of a ready application whose home is lost, at this second. `events` are those of the operation
 * `OPERATION_ID`.
 */
export function createWorld(now_s: number, events: readonly Timed[] = [], of = CONFIG) {
  const ledger = createMemoryLedger({ now: () => new Date().toISOString() });
  const put = (stream: Stream, ...all: readonly Timed[]): void => {
    for (const one of all) {
      vi.setSystemTime(one.at);
      ledger.put(stream, one.event);
    }
    vi.setSystemTime(timeAt(now_s));
  };
  const start = (id: string, all: readonly Timed[]): void => {
    put(ledger.app('shop'), event('operation-started', { operation: id, by: 'muster' }, 0));
    put(ledger.op(id), ...all);
  };
  for (const ago_s of [43, 33, 23, 13, 3])
    put(ledger.placement('shop'), event('placement-observed', silentCheck(now_s - ago_s), now_s - ago_s));
  put(ledger.ready('shop'), event('readiness-changed', { state: { passed: ['ttl'], findings: [], told: [] } }, -9_000));
  put(ledger.ready(READINESS_RUNS_KEY), event('readiness-looked', { applications: 1, calls: 1, took_s: 1 }, -600));
  if (events.length > 0) start(OPERATION_ID, events);
  const read = (stream: Stream) => (ledger.streams.get(stream) ?? []).map((record) => record.event);
  const deps = { config: of, environment: ENVIRONMENT, ledger, getNow_ms: () => Date.now(), createNonce: () => 'n' };
  return { ...deps, put, start, read };
}
export type World = ReturnType<typeof createWorld>;

export const HOME_IP = '192.0.2.1';
const STANDBY_IP = '203.0.113.1';

/** Before each test: the clock stands still, resolvers lead users to the standby, and home does not answer. */
export function useLostHome(): void {
  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout', 'setImmediate'] });
    for (const level of ['log', 'error'] as const) vi.spyOn(console, level).mockImplementation(() => undefined);
    fakeNetwork.resolve = (_, name) => [name === APP.traffic.home.target ? HOME_IP : STANDBY_IP];
    fakeNetwork.ask = ({ host }) => (host === HOME_IP ? new Error('connect ETIMEDOUT') : { status: 200 });
    stubNetwork();
  });
  afterEach(() => {
    vi.useRealTimers();
    vi.restoreAllMocks();
    Object.assign(fakeNetwork, { resolve: () => undefined, ask: () => ({ status: 200 }) });
  });
}

/** Lets the clock run until the work is over. */
export async function finish<T>(work: Promise<T>): Promise<T> {
  let isOver = false;
  void Promise.allSettled([work]).then(() => {
    isOver = true;
  });
  while (!isOver) await vi.advanceTimersToNextTimerAsync();
  return work;
}

/** The calls of Muster's own functions: name, type of invocation, payload. */
export const listInvocations = (calls: readonly FakeAwsCall[]): unknown[][] =>
  listInputs(calls, 'Invoke').map(({ FunctionName, InvocationType, Payload }) => [
    FunctionName,
    InvocationType,
    JSON.parse(String(Payload)),
  ]);
