import { getHeapStatistics } from 'node:v8';
import { afterEach } from 'vitest';

/** About four times what a worker keeps between two scenarios. */
const MAX_HEAP_BYTES = 600e6;
/** The heap's size after the last collection. It is global, because each test file loads this module again. */
const LIVE_BYTES = Symbol.for('muster.live-bytes');

/**
 * Runs before every test file. Left to V8, finished worlds pile up to gigabytes, and an old worker plays at less than half its
 * speed. Between two tests no world is alive, so a collection is quick.
 */
afterEach(() => {
  // With a fixed limit, a worker whose modules alone exceed it would collect after every test.
  const limit_bytes = Math.max(MAX_HEAP_BYTES, 1.5 * (Reflect.get(globalThis, LIVE_BYTES) ?? 0));
  if (getHeapStatistics().used_heap_size <= limit_bytes) return;
  globalThis.gc?.();
  Reflect.set(globalThis, LIVE_BYTES, getHeapStatistics().used_heap_size);
});
