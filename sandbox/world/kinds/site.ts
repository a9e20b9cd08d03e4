import type { ApplicationConfig, DatabaseConfig, ServiceConfig } from '../../../core/base/config/schema.ts';
import type { Service } from '../../../simulator/aws/service.ts';
import type { Clock } from '../../../simulator/clock.ts';
import type { Random } from '../../../simulator/random.ts';
import type { Accounts } from '../accounts.ts';
import type { RegionalServices } from '../services.ts';

/** An application, and the simulated services of its account. */
export interface Site<Part = unknown> {
  readonly config: ApplicationConfig & Part;
  readonly services: RegionalServices;
  /** The other applications whose databases the tasks' variables name. */
  readonly databaseOwners?: readonly ApplicationConfig[];
}

export type DatabaseSite<K extends DatabaseConfig['kind']> = Site<{
  readonly database: Extract<DatabaseConfig, { kind: K }>;
}>;
export type ServiceOf<K extends ServiceConfig['kind']> = Extract<ServiceConfig, { kind: K }>;

/** The parts of the world that `createDirectReader` needs. */
export interface Surroundings {
  readonly accounts: Accounts;
  readonly clock: Clock;
  readonly random: Random;
}

/** Makes a call as a person in the console. Rejects if the region is lost, or AWS refuses. */
export type CallByHand = (region: string, service: Service, action: string, input: object) => Promise<unknown>;

/** Returns what an API would answer, past every fault and delay. */
type ReadDirectly = <T>(region: string, service: Service, action: string, input: object) => T;

export const createDirectReader =
  ({ accounts, clock, random }: Surroundings, { config }: Site): ReadDirectly =>
  <T>(region: string, service: Service, action: string, input: object) =>
    service.operations[action]?.(input, {
      clock,
      random,
      accountId: accounts.of(config).id,
      region,
      caller: { name: 'truth', region },
    }) as T;
