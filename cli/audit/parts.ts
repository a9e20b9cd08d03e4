import type { ReadinessCheckId } from '../../core/base/readiness-ids.ts';
import { SIDES, type Side } from '../../core/base/side.ts';
import type { RegionPair } from '../usage.ts';
import type { Finding, Part, PartResource } from './result.ts';

/** Beside readiness: `settings` stands for the checks without an id, and the others for what the verdict observes. */
export type CheckName =
  | ReadinessCheckId
  | ('settings' | 'services' | 'discovery' | 'no-standby' | 'account' | 'plan' | 'lag' | 'health' | 'needs-home');

/** A finding whose place may still be open. */
export type Problem = Pick<Finding, 'verdict' | 'what' | 'fix'> &
  Partial<Pick<Finding, 'part' | 'side'>> & { readonly check: CheckName };

/** They judge how users are moved. */
export const ROUTING_CHECKS: readonly CheckName[] = [
  ...(['record-sets', 'health-check', 'flag-endpoint', 'flag-bucket', 'routing-controls', 'traffic-switch'] as const),
  ...(['both-regions', 'routing', 'checker-regions', 'ttl', 'name-servers', 'accelerated-recovery'] as const),
  'needs-home',
];
export const CAPACITY_CHECKS: readonly CheckName[] = ['services', 'quotas', 'scaling', 'scaling-targets'];

export const CHECKS_BY_PART: Readonly<Record<Part['kind'], readonly CheckName[]>> = {
  traffic: [...ROUTING_CHECKS, 'targets', 'listener', 'fence', 'load-balancers', 'certificates', 'web-acls'],
  service: [
    ...CAPACITY_CHECKS,
    ...(['home-references', 'launch-templates', 'images', 'secrets', 'parameters', 'roles', 'count-drivers'] as const),
    ...(['zones', 'queues', 'user-pools', 'caches', 'target-groups', 'capacity-providers', 'deployments'] as const),
    'health',
  ],
  worker: ['workers'],
  database: [
    ...(['global-cluster', 'read-replica', 'engine-versions', 'kms-keys', 'database-names', 'lag'] as const),
    ...(['database-proxies', 'database-settings', 'standby-rpo', 'instance-class', 'home-instances'] as const),
  ],
  store: ['tables', 'buckets'],
  cache: ['global-datastores'],
};

/** The keys of an application in muster.yaml that hold its parts, from the users to the data. */
const PART_KINDS: Readonly<Record<string, Part['kind']>> = {
  traffic: 'traffic',
  services: 'service',
  workers: 'worker',
  database: 'database',
  data: 'store',
  caches: 'cache',
};

type Fields = Readonly<Record<string, unknown>>;
export const toFields = (value: unknown): Fields => (typeof value === 'object' ? { ...value } : {});

const listTexts = (value: unknown, keys: readonly string[]): readonly string[] =>
  keys.map((key) => toFields(value)[key]).filter((text) => typeof text === 'string');

function toPart(kind: Part['kind'], value: unknown): Part {
  const [name] = listTexts(value, ['name', 'record', 'globalCluster', 'globalDatastore', 'home']);
  const toResource = (side: Side): PartResource => {
    // A table has one name in both regions.
    const { [side]: resource = name } = toFields(value);
    const path = listTexts(resource, ['target', 'cluster', 'service', 'deployment', 'group', 'name', 'uuid']).join('/');
    const text = typeof resource === 'string' ? resource : resource && (path || name);
    return typeof text === 'string' ? { state: 'named', name: text } : { state: 'not-seen', name: null };
  };
  const id = kind === 'traffic' || kind === 'database' || name === undefined ? kind : `${kind} ${name}`;
  return { id, kind, name: name ?? kind, home: toResource('home'), standby: toResource('standby') };
}

/** Returns the parts of an application as it is written, so with those that are still to fill in. */
export const listParts = (written: unknown): readonly Part[] =>
  Object.entries(PART_KINDS).flatMap(([key, kind]) =>
    [toFields(written)[key]]
      .flat()
      // `database: { kind: none }` names nothing.
      .filter((value) => value !== undefined && Object.keys(toFields(value)).join() !== 'kind')
      .map((value) => toPart(kind, value)),
  );

/** Returns the id of the part that has a key, such as `services`, `0`, `standby`. */
export function findPartId(written: unknown, [section = '', index]: readonly string[]): string | null {
  const [kind, value] = [PART_KINDS[section], toFields(written)[section]];
  return kind === undefined ? null : toPart(kind, Array.isArray(value) ? value[Number(index)] : value).id;
}

/** Several kinds of parts have security groups. A finding about them begins with its part. */
function findGuardedKind(what: string): Part['kind'] | undefined {
  if (what.startsWith('the load balancer ')) return 'traffic';
  if (what.startsWith('the database ')) return 'database';
  return what.includes(' inbound ') ? 'service' : undefined;
}

/** A check tells the kind of the part. Its text tells the region, and which of several parts it means. */
export function locateProblem(problem: Problem, parts: readonly Part[], regions: RegionPair): Finding {
  const { check, verdict, what, fix } = problem;
  const candidates = parts.filter(({ kind }) =>
    check === 'security-groups' ? kind === findGuardedKind(what) : CHECKS_BY_PART[kind].includes(check),
  );
  const findNamed = (words: readonly string[]): Part | undefined =>
    candidates.find((part) =>
      [part.name, ...SIDES.map((side) => part[side].name?.split('/').at(-1))].some(
        (name) => name && words.includes(name),
      ),
    );
  const named =
    candidates.length === 1 ? candidates[0] : (findNamed(what.split(/[^\w.-]+/)) ?? findNamed(what.split(/\W+/)));
  const { part = named?.id ?? null } = problem;
  // A standby that refers to home names home's region, and is itself at fault.
  const namedSide = (['standby', 'home'] as const).find((side) => what.includes(`in ${regions[side]}`));
  // An ARN or a host name has its region inside.
  const isOfStandby = what.includes(regions.standby) && !ROUTING_CHECKS.includes(check);
  const side =
    check === 'home-references' && verdict !== 'unknown'
      ? 'standby'
      : (namedSide ?? (isOfStandby ? 'standby' : undefined));
  return { check, verdict, what, fix, part, side: problem.side ?? side ?? null };
}
