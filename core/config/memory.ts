import type { Config, KeyProblem } from '../base/config/schema.ts';

/** The functions that process all applications in one invocation. Their memory grows with the number of applications. */
const FLEET_FUNCTIONS = ['watch', 'reconciler', 'command', 'readiness', 'reminders'];
/** Memory buys CPU. Confirming an outage takes the watch about 0.5 s of a vCPU for each application, so 7 s at this size. */
const MEMORY_PER_APPLICATION_MB = 128;
/** The memory size at which a function gets one full vCPU (Lambda developer guide, "Configure Lambda function memory"). */
const ONE_CORE_MEMORY_MB = 1_769;

type Fleet = Pick<Config, 'applications' | 'deployment'>;

const getFleetMemory_mb = ({ applications }: Fleet): number =>
  Math.min(Object.keys(applications).length * MEMORY_PER_APPLICATION_MB, ONE_CORE_MEMORY_MB);

/** Returns the size at which a function is deployed. `config` must have the applications of all accounts. */
export function chooseMemory_mb(
  { name, memory_mb }: { readonly name: string; readonly memory_mb: number },
  config: Fleet,
): number {
  const wanted_mb = FLEET_FUNCTIONS.includes(name) ? Math.max(memory_mb, getFleetMemory_mb(config)) : memory_mb;
  return Math.min(wanted_mb, config.deployment.maxMemory_mb ?? wanted_mb);
}

/** The memory for each application of the largest supported fleet: 100 applications share one vCPU. */
const MIN_MEMORY_PER_APPLICATION_MB = ONE_CORE_MEMORY_MB / 100;

/** Warns if `deployment.maxMemory_mb` leaves the watch less CPU than its applications need. */
export function findMemoryWarnings(config: Fleet): KeyProblem[] {
  const { maxMemory_mb } = config.deployment;
  const wanted_mb = getFleetMemory_mb(config);
  if (maxMemory_mb === undefined || maxMemory_mb >= wanted_mb) return [];
  const count = Object.keys(config.applications).length;
  const effect = maxMemory_mb < count * MIN_MEMORY_PER_APPLICATION_MB ? 'minutes late, or not at all' : 'late';
  const fix = `${count} applications need ${wanted_mb} MB, because Lambda allots CPU by memory. With less, Muster may report an outage ${effect}. AWS raises a new account's limit as it is used, or on a support case. Remove this key then`;
  return [{ path: ['deployment', 'maxMemory_mb'], value: maxMemory_mb, fix }];
}
