import type { Routing } from '../../core/base/config/traffic.ts';
import type { LoadBalancer } from './inventory.ts';
import { createLookup, memoize } from './lookup.ts';
import { listWordRuns, toNameStem } from './names.ts';
import type { SearchResult } from './search-result.ts';
import type { StrategyDraft } from './strategy.ts';

/** How users come to an application. */
export interface TrafficDraft {
  readonly record: SearchResult<string>;
  /** No record was seen: its name is on the load balancer's certificate. */
  readonly isRecordFromCertificate: boolean;
  /** Further names that move with it. */
  readonly additionalNames: readonly string[];
  /** Names that lead to the record, and so need no move. */
  readonly dependentNames?: readonly string[];
  /** The host of the health address, if it is not the record. */
  readonly healthHost?: string | undefined;
  readonly routing?: Routing | undefined;
  /** Only if the sets send users to both regions. It is undefined within if the standby's set has no health check. */
  readonly bothRegions?: { readonly standbyCheckId: string | undefined } | undefined;
  readonly zoneId: SearchResult<string>;
  readonly home: SearchResult<DnsTarget>;
  readonly standby: SearchResult<DnsTarget>;
  readonly hasIpv6Alias: boolean;
  /** The TTL of a CNAME. Undefined for an alias. */
  readonly ttl_s?: number | undefined;
  readonly strategyDraft: StrategyDraft;
  /** Set if Global Accelerator moves the users. Then nothing about zones and records applies. */
  readonly accelerator?: { readonly host: string; readonly home: string; readonly standby: string };
}
export interface DnsTarget {
  readonly target: string;
  readonly zoneId: string;
}

/** The features that identify an application. */
export interface DiscoveredApp {
  readonly title: string;
  readonly traffic: TrafficDraft;
  /** In home. */
  readonly loadBalancerArn: string | undefined;
  /** Home's target groups that its names lead to. */
  readonly targetGroupArns: readonly string[];
  /** ECS clusters known to be the application's without looking at its load balancer. */
  readonly ecsClusterNames: readonly string[];
  /** The region that its record points to now. */
  readonly servingSide: 'home' | 'standby' | undefined;
  readonly notes: readonly string[];
}

const toDnsTarget = ({ host, zoneId }: LoadBalancer): DnsTarget => ({ target: host, zoneId });
export const toDnsTargetResult = (result: SearchResult<LoadBalancer>): SearchResult<DnsTarget> =>
  result.kind === 'known' ? { ...result, value: toDnsTarget(result.value) } : result;

const findAppsByTitleStem = createLookup<DiscoveredApp>((app) => toNameStem(app.title, []));

/** Returns the applications whose name is in a resource's name; of `shop` and `shop-admin`, the longer one first. */
export const findAppsNamedIn = memoize(
  (apps: readonly DiscoveredApp[], name: string): readonly DiscoveredApp[] =>
    findAppsByTitleStem(apps, listWordRuns(name)).toSorted((a, b) => b.title.length - a.title.length),
  (name) => name,
);
