import type { ApplicationConfig, DatabaseConfig, ServiceConfig, TrafficConfig } from '../base/config/schema.ts';
import { groupBy } from '../base/group-by.ts';
import { READINESS_CHECK_IDS, type ReadinessCheckId } from '../base/readiness-ids.ts';
import { checkEach, type ReadinessCheck } from '../checks/check.ts';
import { ownRightsCheck } from '../checks/own-rights.ts';
import { containerImagesCheck } from '../compute/container-images.ts';
import { EC2_CHECKS } from '../compute/ec2/checks.ts';
import { fileSystemsCheck } from '../compute/ecs/checks/file-systems.ts';
import { ECS_CHECKS } from '../compute/ecs/checks.ts';
import { EKS_CHECKS } from '../compute/eks/checks.ts';
import { FUNCTION_CHECKS } from '../compute/function/checks.ts';
import { LAMBDA_CHECKS } from '../compute/lambda/checks.ts';
import { describeUnrestartedPools } from '../config/task-restart.ts';
import { AURORA_CHECKS } from '../data/aurora-global/checks.ts';
import { doesSwitchoverNeedStop } from '../data/kinds.ts';
import { REPLICA_CHECKS } from '../data/rds-replica/checks.ts';
import { listGuardedTables } from '../data/stores.ts';
import { withWriterSide } from '../data/writer-side.ts';
import { pendingJobsCheck } from '../jobs/checks/pending-jobs.ts';
import { queuesCheck } from '../jobs/checks/regional-queues.ts';
import { streamWorkersCheck } from '../jobs/checks/streams.ts';
import { ACCELERATOR_CHECKS } from '../traffic/accelerator/checks.ts';
import { ARC_CHECKS } from '../traffic/arc/checks.ts';
import { checkerRegionsCheck } from '../traffic/checker-regions-check.ts';
import { cloudflareCheck } from '../traffic/cloudflare/checks.ts';
import { FUNCTION_TRAFFIC_CHECKS } from '../traffic/function/checks.ts';
import { MANUAL_TRAFFIC_CHECKS } from '../traffic/manual/checks.ts';
import { nameServersCheck } from '../traffic/name-servers-check.ts';
import { RECORD_CHECKS } from '../traffic/record/checks.ts';
import { regionHeaderCheck } from '../traffic/region-header-check.ts';
import { STOP_CHECKS } from '../traffic/stop/checks.ts';
import { acceptedFindingsCheck } from './checks/accepted-findings.ts';
import { triggerAlarmsCheck, verificationAlarmsCheck } from './checks/alarms.ts';
import { withAlternateDrains } from './checks/alternate-drains.ts';
import { approversCheck } from './checks/approvers.ts';
import { armedCheck } from './checks/armed.ts';
import { auditLogsCheck } from './checks/audit-logs.ts';
import { bothRegionsCheck, lostStandbyCheck, servesCheck } from './checks/both-regions.ts';
import { bucketsCheck } from './checks/buckets.ts';
import { certificatesCheck } from './checks/certificates.ts';
import { controllersCheck } from './checks/controllers.ts';
import { databaseNamesCheck } from './checks/database-names.ts';
import { databaseProxiesCheck } from './checks/database-proxies.ts';
import { databaseSettingsCheck, standbyRpoCheck } from './checks/database-settings.ts';
import { entrancesCheck } from './checks/entrances.ts';
import { healthEndpointCheck } from './checks/health-endpoint.ts';
import { homeDatabaseCheck } from './checks/home-database.ts';
import { isolationCheck } from './checks/isolation.ts';
import { lambdaConcurrencyCheck } from './checks/lambda-concurrency.ts';
import { fenceCheck, listenerCheck } from './checks/listeners.ts';
import { loadBalancersCheck } from './checks/load-balancers.ts';
import { buildProjectsCheck, globalDatastoresCheck, smokeTestsCheck } from './checks/named-parts.ts';
import { otherDatabasesCheck } from './checks/other-databases.ts';
import { otherFunctionsCheck } from './checks/other-functions.ts';
import { otherServicesCheck } from './checks/other-services.ts';
import { ownPartsCheck } from './checks/own-parts.ts';
import { ownStepsCheck } from './checks/own-steps.ts';
import { pagingCheck } from './checks/paging.ts';
import { recordProtectionsCheck } from './checks/record-protections.ts';
import { secretHeadersCheck } from './checks/secret-headers.ts';
import { securityGroupsCheck } from './checks/security-groups.ts';
import {
  ipv6Check,
  reprotectCheck,
  targetBalancersCheck,
  targetGroupsCheck,
  targetPairCheck,
} from './checks/settings.ts';
import { standbyWriteCheck } from './checks/standby-write.ts';
import { switchesCheck, switchesNeedHomeCheck } from './checks/switches.ts';
import { tablesCheck } from './checks/tables.ts';
import { ttlCheck } from './checks/ttl.ts';
import { unlistedRulesCheck } from './checks/unlisted-rules.ts';
import { webAclsCheck } from './checks/web-acls.ts';
import { scheduleRolesCheck, workersCheck } from './checks/workers.ts';
import { bucketNamesCheck } from './containers/bucket-names.ts';
import { cachesCheck } from './containers/caches.ts';
import { homeReferencesCheck } from './containers/home-references.ts';
import { registriesCheck } from './containers/registries.ts';
import { serviceSettingsCheck } from './containers/service-settings.ts';
import { userPoolsCheck } from './containers/user-pools.ts';
import { LOAD_CHECKS } from './load.ts';
import { type Exemption, NEEDLESS_CHECKS } from './needless-checks.ts';
import { listenerRulesCheck } from './requests/listener-rules.ts';
import { nameCertificatesCheck } from './requests/name-certificates.ts';

/**
 * The readiness checks of each kind. A missing kind is a compile error. The tables are separate from the kinds' rules,
 * because those rules are included in every bundle.
 */
type ChecksByKind<Kind extends string> = Readonly<Record<Kind, readonly ReadinessCheck[]>>;

const TRAFFIC_CHECKS: ChecksByKind<TrafficConfig['strategy']> = {
  stop: STOP_CHECKS,
  record: RECORD_CHECKS,
  arc: ARC_CHECKS,
  accelerator: ACCELERATOR_CHECKS,
  cloudflare: [cloudflareCheck],
  function: FUNCTION_TRAFFIC_CHECKS,
  manual: MANUAL_TRAFFIC_CHECKS,
};
/** A forced move stops every function too, but only in a region whose writes are already given up. */
const withPlannedStop = (check: ReadinessCheck): ReadinessCheck => ({
  ...check,
  run: (context) => {
    const isStoppedWhenPlanned = doesSwitchoverNeedStop(context.app) || listGuardedTables(context.app).length > 0;
    return check.run({ ...context, isStoppedWhenPlanned });
  },
});
/** Every kind hands its workloads to these checks (core/compute/read-containers.ts). */
const WORKLOAD_CHECKS = [
  homeReferencesCheck,
  containerImagesCheck,
  registriesCheck,
  serviceSettingsCheck,
  queuesCheck,
  userPoolsCheck,
  cachesCheck,
  databaseProxiesCheck,
];
const COMPUTE_CHECKS: ChecksByKind<ServiceConfig['kind']> = {
  ecs: [
    ...ECS_CHECKS.map(withAlternateDrains).map(withWriterSide),
    fileSystemsCheck,
    otherServicesCheck,
    ...WORKLOAD_CHECKS,
  ],
  ec2: [...EC2_CHECKS, ...WORKLOAD_CHECKS],
  eks: [...EKS_CHECKS, ...WORKLOAD_CHECKS],
  lambda: [...LAMBDA_CHECKS.map(withPlannedStop), ...WORKLOAD_CHECKS],
  function: [...FUNCTION_CHECKS, ...WORKLOAD_CHECKS],
};
const DATABASE_CHECKS: ChecksByKind<DatabaseConfig['kind']> = {
  'aurora-global': AURORA_CHECKS,
  'rds-replica': REPLICA_CHECKS,
  none: [],
};
export const GENERAL_CHECKS = [
  targetGroupsCheck,
  ipv6Check,
  regionHeaderCheck,
  lambdaConcurrencyCheck,
  ownPartsCheck,
  ownRightsCheck,
  ownStepsCheck,
  switchesCheck,
  switchesNeedHomeCheck,
  tablesCheck,
  standbyWriteCheck,
  bucketsCheck,
  bucketNamesCheck,
  loadBalancersCheck,
  certificatesCheck,
  nameCertificatesCheck,
  listenerRulesCheck,
  acceptedFindingsCheck,
  databaseNamesCheck,
  homeDatabaseCheck,
  otherDatabasesCheck,
  otherFunctionsCheck,
  unlistedRulesCheck,
  databaseSettingsCheck,
  standbyRpoCheck,
  ttlCheck,
  nameServersCheck,
  isolationCheck,
  webAclsCheck,
  securityGroupsCheck,
  auditLogsCheck,
  targetBalancersCheck,
  targetPairCheck,
  entrancesCheck,
  workersCheck,
  scheduleRolesCheck,
  streamWorkersCheck,
  pendingJobsCheck,
  listenerCheck,
  secretHeadersCheck,
  healthEndpointCheck,
  fenceCheck,
  controllersCheck,
  recordProtectionsCheck,
  globalDatastoresCheck,
  verificationAlarmsCheck,
  triggerAlarmsCheck,
  pagingCheck,
  approversCheck,
  smokeTestsCheck,
  buildProjectsCheck,
  checkerRegionsCheck,
  reprotectCheck,
  lostStandbyCheck,
  armedCheck,
  bothRegionsCheck,
  servesCheck,
];

/** Returns the checks for the application's kinds of database, service and traffic strategy, plus the general checks. */
export const listReadinessChecks = ({ database, services, traffic }: ApplicationConfig): readonly ReadinessCheck[] => [
  ...DATABASE_CHECKS[database.kind],
  ...new Set(services.flatMap(({ kind }) => COMPUTE_CHECKS[kind])),
  // A wrong target comes first, because the fixes of the other checks would adapt AWS to it.
  ...new Set([targetPairCheck, ...TRAFFIC_CHECKS[traffic.strategy], ...GENERAL_CHECKS]),
];

/** The checks that one kind lacks, although a sibling has them. `text` is its entry under "Not checked". */
interface Gap {
  readonly ids: readonly ReadinessCheckId[];
  readonly text: string;
}

/** Returns the gap of each kind in `table` that has one. */
export function findGaps<Kind extends string>(
  noun: string,
  table: ChecksByKind<Kind>,
  exemptions: readonly Exemption<Kind>[],
): ReadonlyMap<Kind, Gap> {
  const allKinds = Object.keys(table) as Kind[];
  const hasCheck = (kind: Kind, id: ReadinessCheckId): boolean => table[kind].some((check) => check.id === id);
  const isExempt = (kind: Kind, id: ReadinessCheckId): boolean =>
    exemptions.some(({ checks, kinds }) => checks.includes(id) && kinds.includes(kind));
  const familyIds = READINESS_CHECK_IDS.filter((id) => allKinds.some((kind) => hasCheck(kind, id)));

  return new Map(
    allKinds.flatMap((kind) => {
      const ids = familyIds.filter((id) => !hasCheck(kind, id) && !isExempt(kind, id));
      const text = `for the ${noun} ${kind}, the ${ids.length === 1 ? 'check' : 'checks'} ${ids.join(', ')}`;
      return ids.length === 0 ? [] : [[kind, { ids, text }] as const];
    }),
  );
}

const GAPS = {
  service: findGaps('service kind', COMPUTE_CHECKS, NEEDLESS_CHECKS.service),
  database: findGaps('database kind', DATABASE_CHECKS, NEEDLESS_CHECKS.database),
  traffic: findGaps('strategy', TRAFFIC_CHECKS, NEEDLESS_CHECKS.traffic),
};

/** Returns the gaps of the application's kinds. They are listed under "Not checked", and change no verdict. */
export function listGaps(app: ApplicationConfig): readonly Gap[] {
  const pools = describeUnrestartedPools(app);
  return [
    pools === undefined ? undefined : { ids: ['global-cluster'] as const, text: pools },
    ...new Set(app.services.map(({ kind }) => GAPS.service.get(kind))),
    GAPS.database.get(app.database.kind),
    GAPS.traffic.get(app.traffic.strategy),
  ].filter((gap) => gap !== undefined);
}

/** All checks by kind name. Rows are merged, because a kind of service and a traffic strategy may have the same name. */
export const CHECKS_BY_KIND: ChecksByKind<string> = Object.fromEntries(
  [...groupBy([DATABASE_CHECKS, COMPUTE_CHECKS, TRAFFIC_CHECKS].flatMap(Object.entries), ([kind]) => kind)].map(
    ([kind, rows]) => [kind, rows.flatMap(([, checks]) => checks)],
  ),
);

export const ALL_CHECKS: readonly ReadinessCheck[] = [
  ...new Set(Object.values(CHECKS_BY_KIND).flat()),
  ...GENERAL_CHECKS,
  ...LOAD_CHECKS,
];

/** Returns a single check that runs every check with this id, across all kinds. */
export function getReadinessCheck(id: ReadinessCheckId): ReadinessCheck {
  const checks = ALL_CHECKS.filter((check) => check.id === id);
  if (checks[0] === undefined) throw new Error(`no check has the id ${id}`);
  return { ...checks[0], run: (context) => checkEach(checks, (check) => check.run(context)) };
}
