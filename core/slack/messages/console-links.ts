import type { ApplicationConfig } from '../../base/config/schema.ts';
import type { StepId } from '../../base/step-rules.ts';
import type { StepState } from '../../operation/folds/steps.ts';
import type { Operation } from '../../operation/operation.ts';
import { getApprovedApp } from '../../plan/terms.ts';
import { quoteText } from '../../wording/block-kit.ts';

/** A link to a resource in the AWS console. AWS does not document these URLs (docs/internals/aws-checks.md). */
interface ConsoleLink {
  /** The resource's name, as plain text. */
  readonly name: string;
  readonly url: string;
}

/**
 * Builds a link on the region's own console host, so that it works while another region is down. Returns [] for other
 * AWS partitions, which have different consoles.
 */
function link(name: string, region: string, path: string, fragment?: string): readonly ConsoleLink[] {
  if (/^(cn-|us-gov-|us-iso|eusc-)/.test(region)) return [];
  const anchor = fragment === undefined ? '' : `#${fragment}`;
  return [{ name, url: `https://${region}.console.aws.amazon.com/${path}?region=${region}${anchor}` }];
}

const encode = encodeURIComponent;
const getSide = ({ home }: ApplicationConfig, region: string): 'home' | 'standby' =>
  region === home ? 'home' : 'standby';

type ListLinks = (app: ApplicationConfig, region: string) => readonly ConsoleLink[];

export const listDatabaseLinks: ListLinks = (app, region) => {
  const { database } = app;
  if (!('home' in database)) return [];
  const name = database[getSide(app, region)];
  return link(name, region, 'rds/home', `database:id=${encode(name)};is-cluster=${'globalCluster' in database}`);
};

export const listServiceLinks: ListLinks = (app, region) =>
  app.services.flatMap((service) => {
    const target: Readonly<Record<string, unknown>> = Reflect.get(service, getSide(app, region)) ?? {};
    const { cluster, group, service: ecsService } = target;
    if (typeof cluster === 'string' && typeof ecsService === 'string')
      return link(service.name, region, `ecs/v2/clusters/${encode(cluster)}/services/${encode(ecsService)}/health`);
    return typeof group === 'string'
      ? link(service.name, region, 'ec2/home', `AutoScalingGroupDetails:id=${encode(group)};view=details`)
      : [];
  });

/** Links to the hosted zone, unless another account has it. Route 53 is global, so `region` only selects the console host. */
export const listTrafficLinks: ListLinks = ({ traffic }, region) =>
  'hostedZoneId' in traffic && traffic.hostedZoneId !== undefined && traffic.zoneRole === undefined
    ? link(traffic.record, region, 'route53/v2/hostedzones', `ListRecordSets/${encode(traffic.hostedZoneId)}`)
    : [];

export const listSnapshotLinks = (snapshot: string, region: string): readonly ConsoleLink[] =>
  link(snapshot, region, 'rds/home', `db-snapshot:id=${encode(snapshot)}`);

const listStoreLinks: ListLinks = (app, region) =>
  (app.data ?? []).flatMap((store) => {
    if ('name' in store) return link(store.name, region, 'dynamodbv2/home', `table?name=${encode(store.name)}`);
    const bucket = store[getSide(app, region)];
    return link(bucket, region, `s3/buckets/${encode(bucket)}`);
  });

const listListenerLinks: ListLinks = ({ listener }) => {
  const region = listener?.arn.split(':')[3];
  return listener === undefined || region === undefined
    ? []
    : link('listener', region, 'ec2/home', `ELBListenerV2:listenerArn=${listener.arn}`);
};

const listCacheLinks: ListLinks = (app, region) =>
  (app.caches ?? []).flatMap((cache) => link(cache[getSide(app, region)], region, 'elasticache/home'));

/** The console links for each step's resources. A step that is not listed links to the database and the services. */
const LINKS_BY_STEP: Readonly<Partial<Record<StepId, readonly ListLinks[]>>> = {
  'await-sync': [listDatabaseLinks, listStoreLinks],
  'check-buckets': [listStoreLinks],
  'check-database': [listDatabaseLinks],
  'check-tables': [listStoreLinks],
  'delete-stale': [listDatabaseLinks],
  'early-traffic': [listTrafficLinks],
  fence: [listServiceLinks],
  prewarm: [listServiceLinks],
  'promote-caches': [listCacheLinks],
  'promote-database': [listDatabaseLinks],
  'recreate-home': [listDatabaseLinks],
  'rescue-snapshot': [listDatabaseLinks],
  'restart-tasks': [listServiceLinks],
  'scale-out': [listServiceLinks],
  'scale-test': [listServiceLinks],
  'snapshot-stale': [listDatabaseLinks],
  'stop-writes': [listServiceLinks, listStoreLinks],
  'switch-listener': [listListenerLinks],
  'switch-traffic': [listTrafficLinks],
  'switch-workers': [listServiceLinks],
  'test-record': [listTrafficLinks],
};

/** Returns the resources that a step works on, in the step's region, in the order in which its pause names them. */
export function listStepLinks(operation: Operation, { step, region, acts, pause }: StepState): readonly ConsoleLink[] {
  const app = getApprovedApp(operation);
  const call = acts.map(({ act }) => act).findLast((act) => act.kind === 'call-function');
  if (call !== undefined) return link(call.name, call.region, 'lambda/home', `/functions/${encode(call.name)}`);
  if (app === undefined || pause?.cause === 'question') return [];
  const side = region === app.home || region === app.standby ? region : operation.plan.to;
  const links = (LINKS_BY_STEP[step] ?? [listDatabaseLinks, listServiceLinks]).flatMap((list) => list(app, side));
  const why = pause?.why ?? '';
  const findPosition = ({ name }: ConsoleLink): number => (why.includes(name) ? why.indexOf(name) : why.length);
  return links.toSorted((a, b) => findPosition(a) - findPosition(b));
}

/** Returns the links in mrkdwn, at most `maxCount`. Empty without any. */
export const formatConsoleLinks = (links: readonly ConsoleLink[], maxCount = 10): string =>
  links
    .slice(0, maxCount)
    .map(({ name, url }) => `<${url}|${quoteText(name, 64).replaceAll('|', ' ')}>`)
    .join(', ');

/**
 * Returns alternative link texts for a paused step, longest first, such as `AWS console: orders, web`. Empty if the
 * step has no resource.
 */
export function listStepLinkTexts(operation: Operation, state: StepState | undefined): readonly string[] {
  const links = state === undefined ? [] : listStepLinks(operation, state);
  const [first] = links;
  return first === undefined ? [] : [`AWS console: ${formatConsoleLinks(links, 3)}`, `<${first.url}|AWS console>`];
}
