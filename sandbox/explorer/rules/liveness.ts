import { ROUTE_53_REGION } from '../../../core/aws/record-sets.ts';
import { getSide } from '../../../core/base/side.ts';
import { findPlannedInstance } from '../../../core/data/added-instance.ts';
import type { StepState } from '../../../core/operation/folds/steps.ts';
import { findPartnerWait } from '../../../core/operation/groups/partner-wait.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { isMusters } from '../../rehearsal/invariants/rule.ts';
import { FROZEN_MS } from '../../world/frozen-connections.ts';
import { needsRoute53 } from '../../world/kinds/traffic.ts';
import { getNormalCapacity } from '../../world/seed-services.ts';
import { doOnlyWritesFail } from '../faults/failing-writes.ts';
import { runsOnLambda } from '../faults/faults.ts';
import { lacksWriteForwarding } from '../faults/write-forwarding.ts';
import { STEPS_THAT_ADMIT_USERS } from '../people/objections.ts';
import { hampersCopies } from '../settings/settings.ts';
import { MINUTE_MS } from '../stage.ts';
import { HEALING_MINUTES } from '../story.ts';
import { countRunning, isWritingAstray, readTruth } from '../truth/truth.ts';
import {
  hasOneRegionTable,
  hasSkipped,
  isApprovedMove,
  isPauseQuiet,
  isWaitingForPeople,
  plannedAt_ms,
  type Rule,
  requestedAt_ms,
  SAMPLE_EVERY_MS,
  type Scene,
} from './rule.ts';

/** While a planned failback prepares home, no answer of people could serve users sooner. */
const canMoveUsers = (operation: Operation | undefined): operation is Operation =>
  operation !== undefined &&
  (operation.plan.kind !== 'failback' || operation.plan.forced || operation.steps.has('preflight'));

/** Rules with deadlines. While users cannot write, Muster must either make progress or tell people that they need to act. */
export const LIVENESS: Readonly<Record<string, Rule>> = {
  /**
   * While users cannot write, an open operation asks people within 12 minutes, or tells them that no API can move
   * users. A move is exempt if it has just finished a step, or if AWS has been moving its writer for less than 11
   * minutes: a question would only delay it.
   */
  'acts-or-asks': ({ stage, app, posts, fail, countMinutes }) => ({
    onSample: ({ at_ms, isDown, users }, operation) => {
      const canRoute = !needsRoute53(app.config) || (stage.serves(ROUTE_53_REGION) && !stage.isHindered('routing'));
      // People have approved the minutes that a headless standby's instance takes.
      const instance = operation && findPlannedInstance(operation.plan, 'before-move');
      const isCreating =
        instance !== undefined && app.services.rds.statusOf(app.config.standby, instance.id) === 'creating';
      const switching_ms = Date.parse(
        (operation?.steps.get('switch-traffic') ?? operation?.steps.get('set-switches'))?.startedAt ?? '',
      );
      const isWaitTold =
        !canRoute &&
        (stage.isHindered('slack') || posts.some((one) => one.isNew && one.isInChannel && one.at_ms >= switching_ms));
      const isSilent =
        isDown && !isWaitTold && canMoveUsers(operation) && !isWaitingForPeople(operation) && !isCreating;
      // The 12 minutes begin again when the wait for an earlier wave is over.
      const released = operation?.request.isWaveReleased && operation.steps.get('preflight')?.resumedAt;
      const isJustReleased = at_ms - Date.parse(released || '') <= SAMPLE_EVERY_MS;
      if (countMinutes(isSilent && !isJustReleased) <= 12) return;
      const ends_ms = [...(operation?.steps.values() ?? [])].map(({ endedAt }) => Date.parse(endedAt ?? '') || 0);
      const promotion = operation?.steps.get('promote-database');
      const call = promotion?.acts.findLast(({ act }) => act.kind === 'move-writer');
      const isWriterMoving =
        promotion?.status === 'running' && at_ms - Date.parse(call?.acceptedAt ?? '') <= 11 * MINUTE_MS;
      if (at_ms - Math.max(...ends_ms) > (canRoute ? 3 : 5) * MINUTE_MS && !isWriterMoving)
        fail(`for 12 minutes Muster has asked no one, and users meet ${users}`);
    },
  }),

  /** If a planned move waits for the writer of a region that is lost, people are asked within 3 minutes. */
  'asks-when-lost': ({ stage, fail, countMinutes }) => ({
    onSample: ({ isDown, writer }, operation) => {
      const isStranded =
        isDown &&
        isApprovedMove(operation) &&
        !operation.plan.forced &&
        writer === operation.plan.from &&
        !stage.serves(writer) &&
        !stage.isHindered('observing', 'database');
      // Half a minute more, for the instants at which the loss and the question are sampled.
      if (countMinutes(isStranded && !isWaitingForPeople(operation)) > 3.5) {
        fail(`${writer} is lost with the writer, and the planned move has asked no one for 3 minutes`);
      }
    },
  }),

  /** Muster announces each question or pause within 4 minutes, with a new message or a page. */
  'people-are-reached': ({ stage, world, posts, fail, countMinutes }) => {
    let paged_ms = 0;
    world.onArrival.push((call) => {
      if (call.action === 'Publish' && isMusters(call)) paged_ms = stage.now_ms();
    });
    let since_ms = 0;
    return {
      onSample: ({ at_ms }, operation) => {
        const isWaiting = operation !== undefined && operation.plan.kind !== 'drill' && isWaitingForPeople(operation);
        if (!isWaiting) since_ms = at_ms - MINUTE_MS / 2;
        const canReach = !stage.isHindered('paging') || !stage.isHindered('slack');
        if (countMinutes(isWaiting && canReach) <= 4 || paged_ms >= since_ms) return;
        if (posts.some((one) => one.isInChannel && one.isNew && one.at_ms >= since_ms)) return;
        // The alarm on this count pages at its next evaluation. The simulator does not run it.
        const isAlarmed = world.lambda.logs.some(
          (line) =>
            line.at_ms >= since_ms &&
            line.at_ms <= at_ms - MINUTE_MS &&
            line.message.includes('"OperationStuck":1') &&
            line.message.includes(`${operation?.id}`),
        );
        if (!isAlarmed) fail('a question or a pause has reached no one');
      },
    };
  },

  /** After 6 minutes of outage with no operation that could end it, the newest message about users says so. */
  'outage-is-told': ({ stage, world, app, posts, fail, countMinutes }) => {
    let wasDoubtEnough = false;
    return {
      onSample: ({ isDown, routedTo, users }, operation) => {
        const isAlone =
          app.config.watch && isDown && !canMoveUsers(operation) && !stage.isHindered('slack', 'observing');
        const isDoubtEnough = doOnlyWritesFail(stage, { routedTo });
        // Muster needs time to notice that more than the writes fail.
        const hasSpread = wasDoubtEnough && !isDoubtEnough;
        wasDoubtEnough = isDoubtEnough;
        if (countMinutes(isAlone && !hasSpread) <= 6) return;
        // People read the channel from below: an edit of an older message is no news.
        const messages = new Map(posts.filter(({ isInChannel }) => isInChannel).map((one) => [one.id, one]));
        // Muster cannot see which database a write needs. It must name the failed test write, and a partner's distant one.
        const writers = world.applications.filter((one) => one !== app).map((one) => readTruth(world, one).writer);
        const namesCause = (region: string | undefined): boolean =>
          region !== undefined && region !== routedTo && writers.includes(region);
        const newest = [...messages.values()].findLast(
          ({ claims, doubtsWrites, partnerDatabaseRegion }) =>
            claims.users !== undefined || (doubtsWrites && (isDoubtEnough || namesCause(partnerDatabaseRegion))),
        );
        if (newest !== undefined && newest.claims.users?.canWrite !== 'all') return;
        fail(
          `users meet ${users}, and ${newest ? 'the newest message says that they are served' : 'no message says so'}`,
        );
      },
    };
  },

  /** A move never pauses if nothing is broken and replication runs at its usual speed. */
  'pauses-for-a-cause': (scene) => ({
    onSample: (_, operation) => {
      const paused = [...(operation?.steps.values() ?? [])].find(({ status }) => status === 'paused');
      if (operation === undefined || paused === undefined || operation.plan.kind === 'drill') return;

      if (isAnythingBroken(scene, operation, paused)) return;
      if (isWaitingForOthers(scene, operation, paused)) return;
      if (canOnlyPeopleDecide(scene, operation, paused)) return;
      scene.fail(`nothing is broken, and ${paused.step} is paused: ${paused.pause?.why}`);
    },
  }),

  /** A step's function never hits its Lambda timeout, whatever AWS does, because it could then report nothing. */
  'steps-end-in-time': ({ stage, world, app, fail }) => ({
    onEnd: () => {
      const line = world.lambda.logs.find(
        ({ level, functionName, message }) =>
          level === 'PLATFORM' && functionName.includes('-step-') && message.includes('Task timed out'),
      );
      if (line !== undefined && app === stage.app) fail(`${line.functionName} ran out of time`, line.at_ms);
    },
  }),

  /** Once an external tool stops reverting the move, one more promote restores service from the new writer. */
  'set-back-heals': ({ stage, app, fail }) => ({
    onEnd: (truth) => {
      if (!stage.isSetBack(app) || (truth.isWell && !isWritingAstray(truth))) return;
      fail(
        `no promote has undone the set-back, and users ${truth.isWell ? 'write to the old database' : `meet ${truth.users}`}`,
      );
    },
  }),

  /** When all has healed, no operation is open. Unless people took over, users can write, every worker runs, and a move has its capacity. */
  heals: ({ stage, app, fail }) => ({
    onEnd: ({ isWell, users, workers }, operation) => {
      const idle = workers.find(({ regions }) => regions.length === 0);
      if (operation !== undefined) {
        const open = [...operation.steps.values()].filter(({ status }) => status !== 'done');
        const steps = open.map(({ step, pause }) => (pause === undefined ? step : `${step}: ${pause.why}`)).join('; ');
        fail(`${HEALING_MINUTES} minutes after the last fault, the ${operation.plan.kind} has not ended: ${steps}`);
        return;
      }
      const move = stage.findLastMove(app);
      // A move that succeeds takes the application back from people.
      const hasSucceeded = move?.ended?.outcome === 'succeeded';
      if (stage.isChangedByHand(hasSucceeded ? plannedAt_ms(move) : 0) || hasSkipped(move, ...STEPS_THAT_ADMIT_USERS))
        return;
      if (!isWell) fail(`all is well in AWS, and users meet ${users}`);
      if (idle !== undefined) fail(`${idle.name} runs nowhere`);
      if (!hasSucceeded) return;
      for (const service of app.config.services) {
        const count = countRunning(app, service, getSide(app.config, move.plan.to));
        const { min } =
          move.plan.to === app.config.home ? getNormalCapacity(app.config, service, 'home') : service.active;
        if (count < min) fail(`${service.name} runs ${count} of at least ${min} in ${move.plan.to}`);
      }
    },
  }),
};

function isAnythingBroken({ stage, world, app, setup }: Scene, operation: Operation, paused: StepState): boolean {
  const since_ms = plannedAt_ms(operation);
  // Reads of a healthy AWS lag briefly too.
  const hasFault = [...stage.faults.keys()].some((what) => what !== 'reads-lag-briefly');
  if (hasFault || stage.hasTroubleSince(since_ms) || stage.isChangedByHand()) return true;
  if (!stage.serves(app.config.home) || hampersCopies(setup)) return true;

  // `steps-die` hits a function's next invocations, which may come in a later operation.
  const wasKilled = world.lambda.logs.some(
    ({ at_ms, level, functionName, message }) =>
      at_ms >= since_ms &&
      level === 'PLATFORM' &&
      functionName.endsWith(paused.step) &&
      message.includes('signal: killed'),
  );
  return wasKilled || (operation.plan.kind === 'failback' && lacksWriteForwarding(world, app));
}

/** Returns whether the step waits for another application, for an answer, or for a team's own function. */
function isWaitingForOthers({ stage, world }: Scene, operation: Operation, paused: StepState): boolean {
  // People have left a partner without a move.
  const partner = world.applications.find(({ name }) => name === findPartnerWait(operation)?.partner);
  if (partner !== undefined && isLeftWithoutMove(stage.findOpenOperation(partner), stage.now_ms())) return true;
  // The earlier application answers for its own pause.
  if (paused.pause?.cause === 'wave') return true;
  if (paused.pause?.cause === 'question') return true;

  const call = world.ownCalls.findLast(
    (one) => one.operation === operation.id && one.do === 'run' && `own-${one.point}` === paused.step,
  );
  return call !== undefined && call.answer !== 'done';
}

/** Stopped functions have disconnected after this time, and CloudWatch has shown it. */
const FROZEN_PAUSE_MS = FROZEN_MS + 4 * MINUTE_MS;

const isWaitingOutFunctions = (paused: StepState, now_ms: number): boolean =>
  paused.step === 'promote-database' &&
  isPauseQuiet(paused, now_ms) &&
  now_ms < Date.parse(paused.startedAt) + FROZEN_PAUSE_MS;

/** Returns whether the application is built so that Muster cannot tell if it is safe to go on. */
function canOnlyPeopleDecide({ stage, app, setup }: Scene, operation: Operation, paused: StepState): boolean {
  const { plan } = operation;
  // Stopped functions keep their connections, and Muster cannot tell those from other clients.
  if (runsOnLambda(app.config) && isWaitingOutFunctions(paused, stage.now_ms())) return true;
  // So does a proxy, for a day. The plan must have said so.
  const isAtIdlePool = paused.step === 'promote-database' && paused.pause?.canSkip === true;
  if (isAtIdlePool && 'proxy' in setup && operation.facts.oldWriterProxies !== undefined) return true;

  // Muster cannot know that the page of home, or of a cold standby, fails only for lack of the writer.
  const isBeforeMove = paused.step === 'preflight' || paused.pause?.cause === 'gate';
  const isTargetUntried = plan.kind === 'failback' || setup['idleAtZero'] === true;
  if (isBeforeMove && isTargetUntried && setup['needsWriter'] === 'unsaid') return true;

  // Such targets look like broken ones, so only a person lets a switchover pass them.
  if (paused.step === 'scale-out' && plan.database.method === 'switchover' && 'targetsNeedWriter' in setup) return true;

  // A health check that moves users defeats a table with one writing region, and only people can accept that.
  // Muster cannot see whether a function's switch has one. A listener keeps users out of the standby only.
  if (paused.step !== 'preflight' || !hasOneRegionTable(app.config) || plan.forced) return false;
  const mayFailOver =
    /check|failover|weighted|accelerator|function/.test(`${setup['traffic'] ?? setup['trafficDriver']}`) &&
    (app.config.listener === undefined || plan.to === app.config.home);
  const wasAnnounced = [operation, ...operation.rounds].some(({ facts }) =>
    facts.warnings?.some((warning) => warning.includes('move will pause')),
  );
  return (mayFailOver && wasAnnounced) || setup['longDrain'] === true;
}

/** A paused step may need a minute to notice a partner's new request. */
const isLeftWithoutMove = (move: Operation | undefined, now_ms: number): boolean =>
  move === undefined || move.abort !== undefined || now_ms - requestedAt_ms(move) < 70_000;
