import type { ApplicationConfig, DatabaseConfig, ServiceConfig, TrafficConfig } from '../../base/config/schema.ts';
import type { CheckId } from '../../base/readiness-ids.ts';
import { checkEach, type ReadinessCheck } from '../../checks/check.ts';
import { EC2_CHECKS } from '../../compute/ec2/checks.ts';
import { ECS_CHECKS } from '../../compute/ecs/checks.ts';
import { AURORA_CHECKS } from '../../data/aurora-global/checks.ts';
import { REPLICA_CHECKS } from '../../data/rds-replica/checks.ts';
import { ARC_CHECKS } from '../../traffic/arc/checks.ts';
import { RECORD_CHECKS } from '../../traffic/record/checks.ts';
import { STOP_CHECKS } from '../../traffic/stop/checks.ts';
import { armedLimit } from './checks/armed.ts';
import { buckets } from './checks/buckets.ts';
import { certificates } from './checks/certificates.ts';
import { isolation } from './checks/isolation.ts';
import { lambdaConcurrency } from './checks/lambda-concurrency.ts';
import { ownSteps } from './checks/own-steps.ts';
import { ipv6, loadBalancedGroups, regionHeader } from './checks/settings.ts';
import { tables } from './checks/tables.ts';
import { ttl } from './checks/ttl.ts';
import { LOAD_CHECKS } from './load.ts';

/** A kind without a row does not compile. These tables are apart from the kinds' rules, which every bundle has. */
type ChecksByKind<Kind extends string> = Readonly<Record<Kind, readonly ReadinessCheck[]>>;

const TRAFFIC_CHECKS: ChecksByKind<TrafficConfig['strategy']> = {
  stop: STOP_CHECKS,
  record: RECORD_CHECKS,
  arc: ARC_CHECKS,
};
const COMPUTE_CHECKS: ChecksByKind<ServiceConfig['kind']> = { ecs: ECS_CHECKS, ec2: EC2_CHECKS };
const DATABASE_CHECKS: ChecksByKind<DatabaseConfig['kind']> = {
  'aurora-global': AURORA_CHECKS,
  'rds-replica': REPLICA_CHECKS,
  none: [],
};
const GENERAL_CHECKS = [
  loadBalancedGroups,
  ipv6,
  regionHeader,
  armedLimit,
  lambdaConcurrency,
  ownSteps,
  tables,
  buckets,
  certificates,
  ttl,
  isolation,
];

/** Returns the checks of the application's kinds, and those of every application. */
export const listChecks = ({ database, services, traffic }: ApplicationConfig): readonly ReadinessCheck[] => [
  ...DATABASE_CHECKS[database.kind],
  ...new Set(services.flatMap(({ kind }) => COMPUTE_CHECKS[kind])),
  ...TRAFFIC_CHECKS[traffic.strategy],
  ...GENERAL_CHECKS,
];

const ALL_CHECKS = [
  ...[DATABASE_CHECKS, COMPUTE_CHECKS, TRAFFIC_CHECKS].flatMap((table) => Object.values(table).flat()),
  ...GENERAL_CHECKS,
  ...LOAD_CHECKS,
];

/** Returns the checks of all kinds that have this id, as one. */
export function getCheck(id: CheckId): ReadinessCheck {
  const checks = ALL_CHECKS.filter((check) => check.id === id);
  if (checks[0] === undefined) throw new Error(`no check has the id ${id}`);
  return { ...checks[0], run: (context) => checkEach(checks, (check) => check.run(context)) };
}
