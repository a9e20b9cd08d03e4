/** Real ports, a browser, and every file that is named `*.slow.test.ts`. */
const SLOW = /^test\/sandbox\/(browser|fuzz|ports)\/|\.slow\.test\.ts$/;

/** Returns the kind of a test file, which names its project in vitest. Scenarios are whole runs in the simulated world. */
export function getSet(file: string): 'scenarios' | 'slow' | 'simulator' | 'unit' {
  if (file.startsWith('test/sim/')) return 'scenarios';
  if (SLOW.test(file)) return 'slow';
  return file.startsWith('simulator/') ? 'simulator' : 'unit';
}
