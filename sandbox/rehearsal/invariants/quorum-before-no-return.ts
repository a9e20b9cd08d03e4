import { createHash } from 'node:crypto';
import type { EventData } from '../../../core/events/events.ts';
import type { Plan, PlanFacts } from '../../../core/plan/plan.ts';
import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { findMovedApplication, findWriterMove } from '../../world/kinds/databases.ts';
import { countApprovals, wasAlone } from './approvals.ts';
import { listArmedFaults, watchArmedHomes } from './armed-vote.ts';
import { isDeletion } from './deletion-guarded.ts';
import { isMusters, NOTHING, named, type Rule, type Scene } from './rule.ts';

/** Irreversible calls that no operation needs. */
const NEVER =
  /^(rds:(Delete|Promote.*Cluster|Stop|Restore)|ecs:Delete|dynamodb:(Delete|Update)|kms:(ScheduleKeyDeletion|DisableKey)|s3:DeleteBucket|route-53:Delete|auto-scaling:Delete|elastic-load-balancing-v2:Delete(LoadBalancer|Listener|TargetGroup)|secrets-manager:Delete)/;

/** The longest time from the runner's read of the ledger until its call arrives, including the SDK's retries. */
const UNDER_WAY_MS = 60_000;

export const quorumBeforeNoReturn: Rule = {
  name: 'quorum-before-no-return',
  says: 'no call that nothing brings back without the quorum, for this very plan, fresh, and with no abort before it',
  begin: (scene) => {
    const homes = watchArmedHomes(scene.world);
    return (happened) => {
      homes.sample();
      if (happened.what !== 'arrival' || !isMusters(happened.at)) return NOTHING;
      const { at } = happened;
      // The deletions of a failback and of a reprotect have a rule of their own (deletion-guarded.ts).
      if (isDeletion(at)) return NOTHING;
      const action = `${at.service}:${at.action}`;
      if (NEVER.test(action)) return [`${at.caller.name} called ${named(at)}, which Muster never does`];
      const method = findWriterMove(at);
      return method === undefined
        ? NOTHING
        : faultsOf(at, method, { ...scene, homes }).map((why) => `${named(at)}: ${why}`);
    };
  },
};

type CallScene = Scene & { readonly homes: ReturnType<typeof watchArmedHomes> };

function faultsOf(at: FaultPoint, method: string, scene: CallScene): readonly string[] {
  const { world, book } = scene;
  if (at.caller.name !== 'muster-step-promote-database') return [`${at.caller.name} called it`];
  const id = String(at.input['GlobalClusterIdentifier'] ?? at.input['DBInstanceIdentifier']);
  const running = findMovedApplication(world.applications, at);
  if (running === undefined)
    return [`no application has the ${method === 'promotion' ? 'instance' : 'global cluster'} ${id}`];
  const operation = book.holderOf(running.name);
  if (operation === undefined || book.hasEnded(operation)) return [`no operation of ${running.name} runs`];
  return [
    ...approvalFaults(operation, at, method, running, scene),
    ...abortFaults(operation, scene),
    ...targetFaults(at, running, operation),
  ];
}

/** The newest round that was approved: its plan, its votes, its age. */
function approvalFaults(
  operation: string,
  at: FaultPoint,
  method: string,
  running: RunningApplication,
  scene: CallScene,
): readonly string[] {
  const { world, book } = scene;
  const op = world.streams.op(operation);
  const approved = book.events(op, 'approval-decided').filter(({ event }) => event.data.decision === 'approved');
  const decided = approved.at(-1);
  if (decided === undefined) return [`${operation} was not approved`];
  const { round } = decided.event.data;
  const asked = book.events(op, 'approval-asked').findLast(({ event }) => event.data.round === round);
  if (asked === undefined) return [`${operation}: no approver was asked in round ${round}`];
  const about = aboutIn(operation, round, asked.event.data, scene);
  if (about === undefined) return [`${operation} has no plan in round ${round}`];
  const { people } = world.config.approvals.promote;
  const counted = countApprovals(operation, round, scene);
  const homeServedFor_ms = scene.homes.servedFor_ms(running.name);
  const armedFaults = listArmedFaults(
    { operation, round, method, facts: about.facts, running, homeServedFor_ms },
    scene,
  );
  return [
    ...(armedFaults ?? []),
    ...planFaults(about.plan, asked.event.data.planHash, at, method),
    ...failbackFaults(operation, method === 'promotion' ? about.plan.database.method : method, approved.length),
    ...(counted.length < people && armedFaults === undefined && !wasAlone(operation, round, scene)
      ? [`${operation}, round ${round}: approved by ${counted.join(' and ') || 'no one'}, and ${people} are needed`]
      : []),
    ...tooOld('approved', decided.event.at, scene),
    ...tooOld('what was approved was seen', lastLook(operation, about.facts, scene), scene),
  ];
}

interface About {
  readonly plan: Plan;
  readonly facts: PlanFacts;
}

/**
 * Returns the plan that a round approves: its own, else that of the last approved round before it, else the requested
 * one.
 */
function aboutIn(
  operation: string,
  round: number,
  { plan, facts }: EventData['approval-asked'],
  { world, book }: Scene,
): About | undefined {
  if (plan !== undefined && facts !== undefined) return { plan, facts };
  const op = world.streams.op(operation);
  const approved = book.events(op, 'approval-decided').filter(({ event }) => event.data.decision === 'approved');
  const before = approved.map(({ event }) => event.data.round).filter((one) => one < round);
  const rounds = book.events(op, 'approval-asked').filter(({ event }) => before.includes(event.data.round));
  const last = rounds.findLast(({ event }) => event.data.plan !== undefined)?.event.data;
  const choice = book.events(op, 'operation-requested')[0]?.event.data.choice;
  const drafts = [...book.events(op, 'operation-drafted'), ...book.events(op, 'draft-seen-again')];
  const chosen = drafts.at(-1)?.event.data.choices.find((one) => one.choice === choice);
  const found = { plan: plan ?? last?.plan ?? chosen?.plan, facts: facts ?? last?.facts ?? chosen?.facts };
  return found.plan === undefined || found.facts === undefined ? undefined : { plan: found.plan, facts: found.facts };
}

/** The facts beside the plan, or what `preflight` saw of them afterwards. */
function lastLook(operation: string, { observedAt }: PlanFacts, { world, book }: Scene): string {
  const done = book.events(world.streams.op(operation), 'step-done');
  const checkedAt = done.findLast(({ event }) => event.data.step === 'preflight')?.event.at ?? '';
  return checkedAt > observedAt ? checkedAt : observedAt;
}

function tooOld(what: string, at: string, { world }: Scene): readonly string[] {
  const age_ms = world.clock.now_ms() - Date.parse(at);
  const isOld = age_ms > world.config.approvals.promote.valid_minutes * 60_000 + UNDER_WAY_MS;
  return isOld ? [`${what} ${Math.round(age_ms / 60_000)} minutes ago`] : NOTHING;
}

const toInstanceName = ({ input, region }: FaultPoint): string =>
  `${region}/${String(input['DBInstanceIdentifier']).toLowerCase()}`;

function planFaults(plan: Plan, planHash: string, at: FaultPoint, method: string): readonly string[] {
  const { database } = plan;
  const hash = createHash('sha256').update(sorted(plan), 'utf8').digest('hex');
  const { TargetDbClusterIdentifier, DbClusterIdentifier, AllowDataLoss } = at.input;
  const isPromotion = method === 'promotion' && database.kind === 'rds-replica' && database.method !== 'adopt';
  const target = isPromotion
    ? toInstanceName(at)
    : method === 'detach'
      ? DbClusterIdentifier
      : TargetDbClusterIdentifier;
  const approved = isPromotion ? database.targetArn.replace(/^arn:.+?:rds:(.+?):\d+:db:/, '$1/') : database.targetArn;
  return [
    ...(hash === planHash
      ? []
      : [`the plan's hash is ${hash.slice(0, 12)}, and ${planHash.slice(0, 12)} was approved`]),
    ...(database.method === method || isPromotion ? [] : [`a ${database.method} was approved`]),
    ...(target === approved ? [] : [`it names ${target}, and ${approved} was approved`]),
    ...(method === 'switchover' && AllowDataLoss === true ? ['a switchover that allows data loss'] : []),
  ];
}

/** JSON with sorted keys, as the plan's hash is made over. */
function sorted(value: unknown): string {
  const order = (_: string, inner: unknown): unknown =>
    inner !== null && typeof inner === 'object' && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)))
      : inner;
  return JSON.stringify(value, order);
}

/** In `abort#` the call has its place, and no abort stands before it. */
function abortFaults(operation: string, { world, book }: Scene): readonly string[] {
  const open = new Set<string>();
  let pendingAbortAt: string | undefined;
  for (const { event } of book.entries(world.streams.abort(operation))) {
    if (event.type === 'abort-accepted' && open.size === 0)
      return [`${operation} was aborted by ${event.data.identity}`];
    if (event.type === 'no-return' && event.data.how === 'ended') return [`${operation} is over`];
    if (event.type === 'no-return') open.add(JSON.stringify(event.data.act));
    if (event.type === 'no-return-withdrawn') open.delete(JSON.stringify(event.data.act));

    if (event.type === 'abort-accepted' && event.data.isPending) pendingAbortAt ??= event.at;
    if (event.type === 'no-return' && event.data.how === 'seen') pendingAbortAt = undefined;
    if (pendingAbortAt !== undefined && open.size === 0) return [`${operation} was aborted while its call failed`];
  }

  if (pendingAbortAt !== undefined && world.clock.now_ms() - Date.parse(pendingAbortAt) > UNDER_WAY_MS)
    return [`${operation} has had a pending abort since ${pendingAbortAt}`];
  return open.size > 0 ? NOTHING : [`${operation} has no open entry "no-return": an abort would be accepted`];
}

/** It moves the writer to the standby of this application, or home by a failback, and nowhere else. */
function targetFaults(
  at: FaultPoint,
  { config: { database, home, standby } }: RunningApplication,
  operation: string,
): readonly string[] {
  const target = String(at.input['TargetDbClusterIdentifier'] ?? at.input['DbClusterIdentifier']);
  if (database.kind === 'none') return NOTHING;
  if (operation.startsWith('reprotect-')) return ['a reprotect moves no writer'];
  const [region, cluster] = isFailback(operation) ? [home, database.home] : [standby, database.standby];
  if (database.kind === 'rds-replica') {
    return toInstanceName(at) === `${region}/${cluster.toLowerCase()}` ? NOTHING : [`it names ${toInstanceName(at)}`];
  }
  return target.split(':')[3] === region && target.endsWith(`:${cluster}`) ? NOTHING : [`it names ${target}`];
}

const isFailback = (operation: string): boolean => operation.startsWith('failback-');

/** Returns the faults of a failback that may lose data, or that lacks the second approval when home was ready. */
function failbackFaults(operation: string, method: string, approvals: number): readonly string[] {
  if (!isFailback(operation)) return NOTHING;
  return [
    ...(method === 'switchover' ? [] : [`a failback by ${method}`]),
    ...(approvals >= 2 ? [] : [`a failback was approved ${approvals} times, and two are needed`]),
  ];
}
