import { setFlagsFromString } from 'node:v8';

/** For a process that plays many runs on one core. */
export const V8_FLAGS = [
  // Room for what a run leaves behind, and one thread to collect it.
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--initial-old-space-size=1500',
  '--single-threaded-gc',
  // What V8 keeps of ended environments goes sooner.
  '--retain-maps-for-n-gc=0',
  // Otherwise V8 puts the short-lived objects of calls into the old generation.
  '--no-allocation-site-pretenuring',
  // The next run needs the same code.
  '--no-flush-bytecode',
];

/** V8 lets garbage grow to several times the live data, to save time. A command that waits for servers gains little. */
export function limitHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=30');
  setFlagsFromString('--semi-space-growth-factor=1');
}
