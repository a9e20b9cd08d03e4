import type { ApplicationConfig, ServiceConfig } from '../base/config/schema.ts';
import { getComputeRules } from '../compute/kinds.ts';
import type { ComputeAdvice } from '../compute/rules.ts';

/** Returns the advice text that `pick` selects for each service's kind, without duplicates. */
export const listAdvice = (
  services: readonly ServiceConfig[],
  pick: (advice: ComputeAdvice) => string | undefined,
): readonly string[] => [...new Set(services.flatMap((service) => pick(getComputeRules(service).advice) ?? []))];

export const formatStartFailureAdvice = (services: readonly ServiceConfig[]): string =>
  `${listAdvice(services, ({ startFailure }) => startFailure).join('; ')}.`;

export const formatNeededPrograms = ({ services }: ApplicationConfig): string =>
  `${['bash', ...listAdvice(services, ({ needs }) => needs?.program)].join(', ')} and the AWS command line`;
