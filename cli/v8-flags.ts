import { setFlagsFromString } from 'node:v8';

/** V8 tuning for a process that simulates many runs on one core. */
export const V8_FLAGS = [
  // Use a heap large enough for one run's garbage, and collect it on a single thread.
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--initial-old-space-size=1500',
  '--single-threaded-gc',
  // Free the hidden classes of finished Lambda environments at the next garbage collection.
  '--retain-maps-for-n-gc=0',
  // Without this flag, V8 allocates the short-lived objects of simulated calls in the old generation.
  '--no-allocation-site-pretenuring',
  // Keep compiled bytecode, because the next run executes the same code.
  '--no-flush-bytecode',
];

/** Trades speed for memory in I/O-bound commands. By default, V8 lets the heap grow to several times the live data. */
export function limitHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=30');
  setFlagsFromString('--semi-space-growth-factor=1');
}
