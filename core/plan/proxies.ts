import { needsWritesStopped } from '../data/kinds.ts';
import type { Topology } from './placement/topology.ts';

type Move = Parameters<typeof needsWritesStopped>[0] & { readonly from: string };

export const formatProxyNames = (names: readonly string[]): string => `proxy ${names.join(' and the proxy ')}`;

export const planProxies = ({ formerProxies = [] }: Topology): { readonly proxies?: readonly string[] } =>
  formerProxies.length === 0 ? {} : { proxies: formerProxies };

/** A proxy keeps idle connections for a day, so only a person can end the wait for the old database's clients. */
export const toIdlePoolFacts = (
  plan: Move,
  { oldWriterProxies = [] }: Topology,
): { readonly oldWriterProxies?: readonly string[]; readonly isDowntimeOpen?: true } =>
  oldWriterProxies.length > 0 && needsWritesStopped(plan) ? { oldWriterProxies, isDowntimeOpen: true } : {};

export function listIdlePoolWarnings(plan: Move, topology: Topology): readonly string[] {
  const { oldWriterProxies: names } = toIdlePoolFacts(plan, topology);
  if (names === undefined) return [];
  return [
    `The move will pause for a Skip, because the ${formatProxyNames(names)} stays connected in ${plan.from}. It hides whether other clients write to that database. Users are down meanwhile, so stay at hand.`,
  ];
}
