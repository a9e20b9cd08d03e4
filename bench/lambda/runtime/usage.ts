import { openSync, readSync, statSync } from 'node:fs';
import type { Usage } from '../protocol.ts';

/** The file stays open, because a function may leave no descriptor for it. */
const statusFile = openSync('/proc/self/status', 'r');
let cpuAtStart_ms = 0;

export const counters = { peakDescriptors: 0, emfileErrors: 0, requests: 0, hangingLookups: 0 };

export function readCpu_ms(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Since Linux 6.2, the size of this folder is the number of open descriptors. */
export function sampleDescriptors(): void {
  counters.peakDescriptors = Math.max(counters.peakDescriptors, statSync('/proc/self/fd').size);
}

export function resetUsage(): void {
  cpuAtStart_ms = readCpu_ms();
  Object.assign(counters, { peakDescriptors: 0, emfileErrors: 0, requests: 0, hangingLookups: 0 });
  sampleDescriptors();
}

export function readUsage(): Usage {
  const status = Buffer.alloc(4096);
  readSync(statusFile, status, 0, status.length, 0);
  const peakMemory_mb = Number(/VmHWM:\s*(\d+)/.exec(status.toString())?.[1]) / 1024;
  return { ...counters, cpu_ms: readCpu_ms() - cpuAtStart_ms, peakMemory_mb };
}
