import { afterAll } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    cpu_s?: number;
  }
}

/** Runs before every test file. Workers share the cores, so the wall time alone does not tell work from waiting. */
const before = process.cpuUsage();

// biome-ignore lint/correctness/noEmptyPattern: vitest reads the names of fixtures from this pattern
afterAll(({}, file) => {
  const { user, system } = process.cpuUsage(before);
  file.meta.cpu_s = (user + system) / 1e6;
});
