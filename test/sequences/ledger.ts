import { createStreamNames } from '../../core/base/streams.ts';
import { type NewEvent, toEvents } from '../../core/events/events.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { foldUnlessUnchanged } from '../../lambdas/ledger/fold-cache.ts';
import { OPERATION_ID, STANDBY, START_TIME } from '../core/fixture.ts';
import { createMemoryLedger, type MemoryLedger } from '../lambdas/memory-ledger.ts';
import type { World } from './world.ts';

const START_MS = Date.parse(START_TIME);
const NAMES = createStreamNames(STANDBY);
export const STREAMS = { op: NAMES.op(OPERATION_ID), vote: NAMES.vote(OPERATION_ID), abort: NAMES.abort(OPERATION_ID) };

export const getNow_ms = (world: World): number => START_MS + Math.round(world.now_s * 1000) + world.appendsInTick;
export const getNow = (world: World): string => new Date(getNow_ms(world)).toISOString();

const LONG_KEYS = ['choices', 'terms', 'plan', 'planHash', 'facts', 'change', 'votes', 'nonce'];

function traceEvent({ now_s, trace }: World, { type, data }: NewEvent): void {
  if (trace === undefined || type === 'reconciler-ran') return;

  const text = JSON.stringify(data, (key, value) => (LONG_KEYS.includes(key) ? undefined : value));
  trace(`${Math.round(now_s)} s  ${type} ${text}`);
}

export const openLedger = (world: World): MemoryLedger =>
  createMemoryLedger({
    streams: world.streams,
    now: () => {
      world.appendsInTick += 1;
      return getNow(world);
    },
    isGenuine: async () => true,
    ...(world.trace && { at: (_, appended) => appended && traceEvent(world, appended.event) }),
  });

export function record(world: World, event: NewEvent, stream: keyof typeof STREAMS = 'op'): void {
  openLedger(world).put(STREAMS[stream], event);
  traceEvent(world, event);
}

export function readOperation({ streams }: World): Operation {
  const read = (stream: keyof typeof STREAMS) => toEvents(streams.get(STREAMS[stream]));
  const operation = foldUnlessUnchanged(OPERATION_ID, read('op'), read('vote'), read('abort'));
  if (operation === undefined || operation instanceof Error)
    throw new Error('the ledger has no readable operation', { cause: operation });

  return operation;
}
