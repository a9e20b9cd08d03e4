import { formatDials } from '../aws/dials.ts';
import { getAccessStackName } from '../base/access.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import type { OperationKind } from '../base/kinds.ts';
import { known, unknown } from '../base/observed.ts';
import type { Refusal } from '../base/refusals.ts';
import { refuse } from '../base/refusals.ts';
import type { Result } from '../base/result.ts';
import { err, ok } from '../base/result.ts';
import { formatCount } from '../base/units.ts';
import { formatCountNouns, getComputeRules } from '../compute/kinds.ts';
import { hasTables } from '../data/stores.ts';
import { findDialObstacle } from '../traffic/endpoint-health.ts';
import { findRotationRules } from '../traffic/kinds.ts';
import { listTakeOutProblems } from '../traffic/rotation.ts';
import type { RotationRules } from '../traffic/rules.ts';
import { assessMove } from './assessment/assess-move.ts';
import { isWorkerService } from './capacity/capacity-calls.ts';
import { getPlannedCapacity, listLoadNotices, planLoad, toLoadFacts } from './capacity/load.ts';
import { toScaleInFacts } from './capacity/scale-in.ts';
import { doChecksPass, getChecks } from './health/checks.ts';
import { formatOnlyTargetHealth, isTargetHealth, toAllowListFacts } from './health/closed.ts';
import { getSourceLoad, isStandbyOut } from './placement/both-regions.ts';
import { toHomeFacts } from './placement/home.ts';
import { canWriteIfRoutedTo, getApplicationAnswer } from './placement/placement.ts';
import { toPlacement } from './placement/to-placement.ts';
import type { Topology } from './placement/topology.ts';
import type { Plan, PlanFacts, PlanResult } from './plan.ts';

type Rotation = NonNullable<Plan['rotation']>;

/** Plans to send all users home, or returns why not. No writer moves, and no task stops. Pure. */
export function planTakeOut(
  application: string,
  app: ApplicationConfig,
  topology: Topology,
  termsHash?: string,
): PlanResult {
  const { home, standby } = app;
  const rules = findRotationRules(app);
  if (rules === undefined) return err(refuseServesHome(application, app));
  const rotation = planRotation(rules, app, topology, true);
  if (!rotation.ok) return rotation;
  const refusal = findTakeOutRefusal(application, app, topology);
  if (refusal !== undefined) return err(refusal);

  const load = topology.draftLoad ?? planLoad(app, topology.loadSamples, getSourceLoad(app, topology, 'standby'));
  const capacity = app.services.flatMap((service) =>
    isWorkerService(service) ? [] : { service: service.name, ...getPlannedCapacity(service, load) },
  );
  const growth = formatGrowth(app, topology, capacity);
  if (growth === undefined && isStandbyOut(topology) && !topology.isReplanning)
    return err(
      refuse('already-out', { region: standby, advice: `When it is healthy, type \`/dr put-back ${application}\`.` }),
    );

  const loadNotices = listLoadNotices(load);
  const warnings = [
    ...listApiWarnings(rules, topology),
    ...(home === rules.apiRegion
      ? [
          `If ${home} is lost, no one can remove this pin, and some users stay there. Only ${home} serves ${rules.serviceName}’s API, so put ${standby} back as soon as you can.`,
        ]
      : []),
    ...listUncheckedWarnings(app, topology, home),
    ...(app.steps?.capacity === undefined
      ? []
      : [`Your own step for capacity does not run. Make sure that ${home} can take all users.`]),
    ...loadNotices.warnings,
  ];

  return ok({
    plan: buildPlan('take-out', application, home, rotation.value, capacity, termsHash),
    facts: {
      ...buildFacts(
        topology,
        `${growth ?? ''}${hasTables(app) ? 'Late table writes may be overwritten' : 'No data is lost'}. If ${home} fails too, ${rules.serviceName} uses both regions again.`,
      ),
      ...toLoadFacts(load),
      ...toAllowListFacts(app, topology),
      notices: [
        ...warnings,
        ...loadNotices.notices,
        `The ${formatCountNouns(app)} in ${standby} keep running. To send users there again, run \`/dr put-back ${application}\`.`,
      ],
      warnings,
    },
  });
}

/** Plans to send users to the standby again, or returns why not. Pure. */
export function planPutBack(
  application: string,
  app: ApplicationConfig,
  topology: Topology,
  termsHash?: string,
): PlanResult {
  const { home, standby } = app;
  const rules = findRotationRules(app);
  if (rules === undefined) return err(refuseServesHome(application, app));
  const rotation = planRotation(rules, app, topology, false);
  if (!rotation.ok) return rotation;

  // Allow a put-back even if the standby was returned to rotation by hand, because a put-back also lowers the minimum
  // that the take-out raised.
  const mayBeOut =
    isStandbyOut(topology) || topology.rotationHistory?.wasTakenOut === true || topology.isStandbyOut?.known === false;
  if (!mayBeOut && !topology.isReplanning) return err(refuse('nothing-to-put-back', { application }));

  const answer = getApplicationAnswer(toPlacement(topology, app), standby);
  const warnings = [
    ...(answer.known && !doChecksPass(getChecks(answer.value))
      ? [`${standby} still fails (${answer.value.detail}). Muster sends no users there until it passes.`]
      : []),
    ...listApiWarnings(rules, topology),
    ...listUncheckedWarnings(app, topology, standby),
  ];

  const { dials } = rotation.value;
  const dialsText = dials && isStandbyOut(topology) ? `It then sets ${formatDials(app, dials)}. ` : '';
  const bakeNotices =
    app.services.length === 0
      ? []
      : [
          `${home} keeps its minimum for ${formatCount(app.bake_minutes, 'minute')}. Then both regions get idle.min, and their scaling sets the count.`,
        ];
  return ok({
    plan: buildPlan('put-back', application, standby, rotation.value, [], termsHash),
    facts: {
      ...buildFacts(topology, `Muster checks ${standby} first. ${dialsText}No data is lost.`),
      ...toScaleInFacts(app, topology),
      ...toAllowListFacts(app, topology),
      notices: [...warnings, ...bakeNotices],
      warnings,
    },
  });
}

export const refuseServesHome = (application: string, { standby }: ApplicationConfig): Refusal =>
  refuse('serves-home', { application, standby });

function planRotation(
  rules: RotationRules,
  app: ApplicationConfig,
  { accessError, recordedDials }: Topology,
  isOut: boolean,
): Result<Rotation, Refusal> {
  const account = app.account?.id ?? '';
  return accessError === undefined
    ? ok({ region: app.standby, ...rules.planSwitch(isOut, recordedDials), isOut })
    : err(refuse('account-closed', { account, why: accessError, stack: getAccessStackName(account) }));
}

/** Returns a refusal if home cannot take all users, or if taking the standby out of rotation would not send them there. */
function findTakeOutRefusal(application: string, app: ApplicationConfig, topology: Topology): Refusal | undefined {
  const { home, standby } = app;
  const placement = toPlacement(topology, app);
  const refuseLastRegion = (why: string, advice: string): Refusal =>
    refuse('last-region', { application, region: standby, why, advice });
  if (
    topology.intendedRegion === standby ||
    (placement.writer?.known === true && placement.writer.value.region === standby)
  )
    return refuseLastRegion(
      `${home} is out since a promote`,
      `When ${home} is healthy, type \`/dr put-back ${application}\` first.`,
    );
  const move = { from: standby, to: home, needs: [] };
  const [objection] = assessMove(app, move, {
    placement,
    earlier: { ...topology.earlier, passedWhilePassive: [home] },
  }).objections;
  const canWrite = canWriteIfRoutedTo(placement, home);
  if (objection !== undefined || (canWrite.known && !canWrite.value))
    return refuseLastRegion(
      objection?.says ?? `Users could not write in ${home}`,
      `\`/dr status ${application}\` shows both regions. If only ${home} fails, type \`/dr take-out ${application} ${home}\`.`,
    );
  const dialObstacle = topology.traffic.known ? findDialObstacle(app, true, topology.traffic.value) : undefined;
  if (dialObstacle !== undefined)
    return refuseLastRegion(dialObstacle, `Correct that first. \`/dr readiness ${application}\` says how.`);
  const [problem] = topology.recordSets?.known ? listTakeOutProblems(app, topology.recordSets.value) : [];
  return problem === undefined ? undefined : refuse('record-not-pinnable', { why: problem });
}

/**
 * Returns a sentence such as `us-east-2 grows from 6 to 12 tasks first. `, or undefined if home already has the
 * capacity.
 */
function formatGrowth(
  app: ApplicationConfig,
  { homeServices }: Topology,
  capacity: Plan['capacity'],
): string | undefined {
  const counts = app.services.flatMap((service, index) => {
    const [wanted, observed] = [capacity.find((entry) => entry.service === service.name), homeServices[index]];
    if (wanted === undefined || (observed?.known && observed.value.isDaemon)) return [];
    const now = observed?.known ? observed.value.desired : undefined;
    return { now, next: Math.max(now ?? 0, wanted.desired), noun: getComputeRules(service).countNoun };
  });
  if (counts.every(({ now, next }) => now === next)) return undefined;
  const sum = (key: 'now' | 'next'): number => counts.reduce((total, count) => total + (count[key] ?? 0), 0);
  const fromText = counts.some(({ now }) => now === undefined) ? '' : `from ${sum('now')} `;
  return `${app.home} grows ${fromText}to ${formatCount(sum('next'), counts[0]?.noun ?? 'task')} first. `;
}

const listApiWarnings = (
  { serviceName, apiRegion }: RotationRules,
  { isStandbyOut: pin }: Topology,
): readonly string[] =>
  pin?.known === false
    ? [`${serviceName}’s API in ${apiRegion} does not answer, and Muster waits for it. ${pin.why}.`]
    : [];

function listUncheckedWarnings(app: ApplicationConfig, topology: Topology, region: string): readonly string[] {
  const answer = getApplicationAnswer(toPlacement(topology, app), region);
  if (isTargetHealth(answer)) return [formatOnlyTargetHealth(region)];
  return answer.known
    ? []
    : [`The application in ${region} was not checked. Muster pauses unless it can check it: ${answer.why}.`];
}

const buildPlan = (
  kind: OperationKind,
  application: string,
  region: string,
  rotation: Rotation,
  capacity: Plan['capacity'],
  termsHash: string | undefined,
): Plan => ({
  version: 1,
  kind,
  application,
  from: region,
  to: region,
  database: { method: 'none' },
  forced: false,
  capacity,
  traffic: { strategy: 'none', record: '', target: '' },
  maxLoss_s: 0,
  rotation,
  ...(termsHash === undefined ? {} : { terms: termsHash }),
});

const buildFacts = ({ at, home }: Topology, why: string): Omit<PlanFacts, 'notices'> => ({
  observedAt: at,
  verdict: home.verdict,
  home: toHomeFacts(home),
  why,
  lag: unknown('no writer is moved'),
  expectedLoss_s: known(0),
  writesAcross: null,
  expectedDowntime_s: [0, 0],
});
