import { getHostToResolve } from '../../core/aws/alias.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { resolverAnswer } from '../../simulator/aws/services/route-53/answers.ts';
import type { Route53 } from '../../simulator/aws/services/route-53/route-53.ts';
import type { DnsView } from '../../simulator/aws/services/route-53/view.ts';
import type { Application } from '../application/application.ts';

/** The resolver that the CDN's edges ask. */
const EDGES = 'cdn-edges';

/** DNS as the CDN's edges see it: a load balancer's name answers its own addresses, not theirs. */
function originView(view: DnsView, { originAddresses }: Pick<Application, 'originAddresses'>): DnsView {
  const bare = (name: string): string => name.replace(/\.$/, '').replace(/^dualstack\./, '');
  return { ...view, external: (name, at_ms) => originAddresses(bare(name)) ?? view.external(name, at_ms) };
}

/** Returns the region to which the CDN's edges send users of `record`. The edges follow DNS with its time to live. */
export function originRegion(view: DnsView, application: Application, record: string, at_ms: number) {
  const { records } = resolverAnswer(originView(view, application), EDGES, record, 'A', at_ms);
  const address = records.find(({ type }) => type === 'A')?.data;
  return application.regions.find((one) => one.address === address)?.region;
}

/**
 * Returns the resolvers whose answers route users to a region, and those answers. With a CDN, the edges are the
 * resolvers.
 */
export function waysIn(view: DnsView, application: Application, region: string, resolvers: readonly string[]) {
  if (application.frontDoor.kind !== 'cdn') return { view, resolvers, data: application.addressesOf(region) };
  const origin = application.regions.find((one) => one.region === region);
  return { view: originView(view, application), resolvers: [EDGES], data: [origin?.address ?? ''] };
}

/**
 * Resolves the origin's address for a CDN that has its own DNS name. The CDN uses the same resolver as the simulated
 * users.
 */
export function resolveOrigin(route53: Route53, app: ApplicationConfig, at_ms: number): string | undefined {
  const { records } = route53.resolverAnswer(app.verify.resolvers[0] ?? EDGES, getHostToResolve(app), 'A', at_ms);
  return records.find(({ type }) => type === 'A')?.data;
}
