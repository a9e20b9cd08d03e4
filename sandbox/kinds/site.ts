import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Service } from '../../simulator/aws/service.ts';
import type { RegionalServices } from '../world/services.ts';
import type { World } from '../world/world.ts';

/** An application, and the simulated services of its account. */
export interface Site<Part = unknown> {
  readonly config: ApplicationConfig & Part;
  readonly services: RegionalServices;
}

/** Makes a call as a person in the console. Rejects if the region is lost, or AWS refuses. */
export type CallByHand = (region: string, service: Service, action: string, input: object) => Promise<unknown>;

/** Returns what an API would answer, past every fault and delay. */
export type ReadDirectly = <T>(region: string, service: Service, action: string, input: object) => T;

export const createDirectReader =
  ({ accounts, clock, random }: World, { config }: Site): ReadDirectly =>
  <T>(region: string, service: Service, action: string, input: object) =>
    service.operations[action]?.(input, {
      clock,
      random,
      accountId: accounts.of(config).id,
      region,
      caller: { name: 'truth', region },
    }) as T;
