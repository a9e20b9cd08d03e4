import * as v from 'valibot';
import { isEndpointPassing } from '../../aws/checkers.ts';
import {
  isLocationRouting,
  isTargetInSourceRegion,
  type RecordSetSummary,
  ROUTE_53_REGION,
} from '../../aws/record-sets.ts';
import { normalizeHostName } from '../../base/host-names.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  failArming,
  ignoreAbsent,
  PASS,
  skip,
  warn,
} from '../../checks/check.ts';
import { formatFindingId } from '../../checks/finding-ids.ts';
import { listSchema } from '../../checks/response-schemas.ts';
import { isStandbyEmpty, listBalancedServicesIdleAtZero } from '../../plan/capacity/idle-services.ts';
import { readTrafficRecords } from '../../traffic/read-records.ts';
import { FAILOVER_PAIR_FIX, readHealthCheck } from '../../traffic/record-health.ts';

const NEVER = 'so Muster never moves it by itself';
const MAX_DETECTION_S = 30;

const HealthCheckSchema = v.object({
  Type: v.optional(v.string(), ''),
  Inverted: v.optional(v.boolean(), false),
  Disabled: v.optional(v.boolean(), false),
  RequestInterval: v.optional(v.number(), 30),
  FailureThreshold: v.optional(v.number(), 3),
  ChildHealthChecks: v.optional(v.array(v.string()), []),
});
type HealthCheck = v.InferOutput<typeof HealthCheckSchema>;

/** Returns whether a health check probes the application. An inverted health check probes the S3 flag instead. */
const isApplicationCheck = ({ Type, Inverted }: HealthCheck): boolean => /^(HTTP|TCP)/.test(Type) && !Inverted;

/** Returns whether Route 53's checkers see the endpoint fail now. Other kinds of health check have no such status. */
async function isFailing({ read }: CheckContext, id: string, check: HealthCheck): Promise<boolean> {
  if (!isApplicationCheck(check) || check.Disabled) return false;
  const observations = await read({
    action: 'route53:GetHealthCheckStatus',
    region: ROUTE_53_REGION,
    input: { HealthCheckId: id },
    schema: listSchema('HealthCheckObservations', v.object({ StatusReport: v.object({ Status: v.string() }) })),
  });
  return (
    observations.length > 0 &&
    !isEndpointPassing(observations.map(({ StatusReport }) => ({ status: StatusReport.Status, checkedAt_ms: 0 })))
  );
}

async function checkHomeHealthCheck(
  context: CheckContext,
  id: string,
): Promise<CheckOutcome | readonly CheckOutcome[]> {
  const check = await readHealthCheck(context.read, id, HealthCheckSchema);
  if (check.Disabled && !check.Inverted) {
    const key = 'homeCheckId' in context.app.traffic ? 'traffic.homeCheckId' : 'traffic.record';
    return failArming(
      `disabled ${id}`,
      key,
      `home’s health check ${id} is disabled, ${NEVER}`,
      `aws route53 update-health-check --health-check-id ${id} --no-disabled # first make sure that home passes it, or Route 53 moves users to the standby`,
    );
  }
  if (check.Type === 'CALCULATED')
    return checkEach(check.ChildHealthChecks, (child) => checkHomeHealthCheck(context, child));
  const detection_s = check.RequestInterval * check.FailureThreshold;
  if (!isApplicationCheck(check) || detection_s <= MAX_DETECTION_S) return PASS;
  const what = `home’s health check ${id} needs ${detection_s} s to fail, and an armed promote waits for it`;
  const uses =
    'homeCheckId' in context.app.traffic
      ? 'PRIMARY’s calculated check. Set traffic.homeCheckId in muster.yaml to it, and deploy Muster'
      : 'each record set or calculated check that has the old id. Do that while users are at home, and';
  const fix =
    check.RequestInterval > 10
      ? `create one that probes every 10 s, with the threshold 3: Route 53 cannot change an interval. Put its id in ${uses} before you delete the old one`
      : `aws route53 update-health-check --health-check-id ${id} --failure-threshold 3`;
  return warn(`slow-check ${id} ${detection_s}`, what, fix);
}

/**
 * Checks that Route 53 would fail over to the standby's record set. If all record sets are unhealthy, Route 53 treats
 * them all as healthy and keeps answering with home.
 */
async function checkStandbySet(
  context: CheckContext,
  { name, routing, healthCheckId: id, evaluatesHealth }: RecordSetSummary,
): Promise<CheckOutcome> {
  const { app, read } = context;
  const check = id === undefined ? undefined : await ignoreAbsent(readHealthCheck(read, id, HealthCheckSchema));
  if ((evaluatesHealth && isStandbyEmpty(app)) || (id && check && (await isFailing(context, id, check)))) {
    const idleIndex = app.services.findIndex((service) => listBalancedServicesIdleAtZero(app).includes(service.name));
    const what = `the standby’s record set of ${name} is unhealthy, and Route 53 keeps users at a lost home, ${NEVER}`;
    const fix =
      'remove the health check and EvaluateTargetHealth from the standby’s record set in the Route 53 console';
    if (app.listener !== undefined || idleIndex < 0)
      return failArming(`unhealthy ${name}`, app.listener ? 'listener' : 'traffic.standby', what, fix);
    const key = `services.${idleIndex}.idle.desired`;
    return failArming(`unhealthy ${name}`, key, what, `keep the standby running with ${key}: 1, or ${fix}`);
  }
  if (!isLocationRouting(routing)) return PASS;
  // Muster resolves DNS from the standby region, so routing by location may never show it home's address.
  return routing === `latency ${app.standby}`
    ? failArming(
        `latency ${name}`,
        'traffic.routing',
        `${name} sends Muster to the standby even while home is healthy, ${NEVER}`,
        FAILOVER_PAIR_FIX,
      )
    : warn(
        `by-location ${name}`,
        `${name} routes by location. Muster moves it by itself only if it sends resolvers in ${app.standby} to home`,
        FAILOVER_PAIR_FIX,
      );
}

/**
 * Checks that Route 53 would quickly move users away from a lost home. The `record-sets` check validates the structure
 * of the record sets.
 */
export async function checkFailoverByRoute53(context: CheckContext): Promise<readonly CheckOutcome[]> {
  const { app, read, isIntendedInStandby } = context;
  const sets = await readTrafficRecords(read, app);
  const homeSets = sets.filter(({ target }) => isTargetInSourceRegion(target, app.traffic));
  // Skip the check after a promote, because the rewritten record sets do not predict the next outage.
  if (isIntendedInStandby || homeSets.length === 0)
    return [formatFindingId({ kind: 'armed', subject: '' }), 'slow-check ', 'by-location '].map(skip);
  const standbySets = sets.filter(({ target }) => target === normalizeHostName(app.traffic.standby.target));
  return [
    ...(await checkEach(standbySets, (set) => checkStandbySet(context, set))),
    ...(await checkEach(
      homeSets.flatMap(({ healthCheckId }) => healthCheckId ?? []),
      (id) => checkHomeHealthCheck(context, id),
    )),
  ];
}
