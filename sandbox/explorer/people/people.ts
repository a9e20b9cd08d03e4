import { findPauseDecision } from '../../../core/approvals/pause-decision.ts';
import { isWaveRequest } from '../../../core/events/group-request.ts';
import type { StepState } from '../../../core/operation/folds/steps.ts';
import { findSeparation, type Separation } from '../../../core/operation/groups/partner-wait.ts';
import { listPausedSteps, type Operation } from '../../../core/operation/operation.ts';
import { findWayBack } from '../../../core/steps/diagnosis/way-back.ts';
import { fieldsOf } from '../../../simulator/slack/inputs.ts';
import { objectsOf } from '../../../simulator/slack/json.ts';
import type { View } from '../../../simulator/slack/model.ts';
import { pickApplication } from '../../rehearsal/actions.ts';
import { GROUP } from '../../rehearsal/scenarios/groups.ts';
import { answersFor, atTerminal } from '../../rehearsal/scenarios/without-slack.ts';
import { hasField, isChecking, isRefusal, shownBy } from '../../rehearsal/seen.ts';
import type { StopByHand } from '../../rehearsal/stop-by-hand.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { typeCopyCommands } from '../../world/typed-aws.ts';
import type { World } from '../../world/world.ts';
import { replaceRecordsByHand } from '../faults/route53-stalls.ts';
import { typeForwardingCommand } from '../faults/write-forwarding.ts';
import { readAdvice } from '../obedience/advice.ts';
import { Obedience } from '../obedience/obedience.ts';
import { isApprovedMove } from '../rules/rule.ts';
import { type Act, PLAIN_ACT } from '../run.ts';
import type { Setup } from '../settings/settings.ts';
import { MINUTE_MS, type Stage } from '../stage.ts';
import { isWritingAstray, readTruth } from '../truth/truth.ts';
import { chooseAtStall, chooseMethod, reconsiderSkip } from './objections.ts';
import { Team } from './team.ts';

/** What people do about the same operation's pauses, one after the other. */
const AT_PAUSES = ['retry', 'retry', 'skip', 'abort'] as const;

/** Long enough for a stuck move to go on, and shorter than a dialog's plan is valid. */
const HESITATION_MIN = 10;

const isRotating = ({ plan, rounds }: Operation): boolean =>
  plan.rotation !== undefined && rounds.at(-1)?.decision !== undefined;

const isRebuilding = ({ plan, steps }: Operation): boolean => plan.kind === 'reprotect' && steps.has('recreate-home');

/** A failback first asks to prepare home, and only then to move users. */
const isAskingFirstApproval = (operation: Operation): boolean =>
  operation.rounds.some(({ decision }) => decision === undefined) && !isApprovedMove(operation);

const hasMethods = ({ content }: View): boolean =>
  fieldsOf(objectsOf(content, 'blocks')).some(({ label }) => label === 'Method');

type ChooseManner = (app: RunningApplication) => Act['people'];

/** The people of a run. They do one thing at a time, and press only what their screen offers. */
export class People {
  readonly #stage: Stage;
  readonly #team: Team;
  readonly #obedience: Obedience;
  readonly #pauses = new Map<string, number>();
  readonly #aborted = new Set<string>();
  readonly #pause: (low_s: number, high_s: number) => Promise<void>;
  readonly #setup: Setup;
  #hasReunited = false;

  constructor(stage: Stage, setup: Setup, byHand?: StopByHand) {
    const { clock, random } = stage.world;
    const draws = random.split('people');
    this.#stage = stage;
    this.#setup = setup;
    this.#team = new Team(stage, setup, byHand);
    this.#obedience = new Obedience(stage, this.#team);
    this.#pause = (low_s, high_s) => clock.sleep(draws.between(low_s, high_s) * 1000);
  }

  /** Returns whether people believe that the application runs in its standby. */
  isAway(app: RunningApplication): boolean {
    const { home } = app.config;
    const { writer = home, routedTo } = readTruth(this.#stage.world, app);
    const isTakenBack = this.#stage.isChangedByHand() && writer === home && routedTo === home;
    return this.#stage.isMovedAway(app) && !isTakenBack;
  }

  /** Requests another promote if an external tool has reverted part of the move and users are affected. */
  async repairSetBack(app: RunningApplication): Promise<void> {
    const stage = this.#stage;
    const truth = readTruth(stage.world, app);
    if (!stage.isSetBack(app) || (truth.isWell && !isWritingAstray(truth)) || stage.findOpenOperation(app)) return;
    stage.repairAskedAt_ms.push(stage.now_ms());
    await this.#type(app, PLAIN_ACT, app.name, false).catch((error: Error) =>
      stage.note(`not requested: ${error.message.slice(0, 300)}`),
    );
    await this.attend('approve', 35);
  }

  /** Asks for the act's operation. If a move is refused, people try twice more. In an outage, obedient people wait for advice. */
  async request(app: RunningApplication, act: Act, tries = act.operation === 'move' ? 3 : 1): Promise<void> {
    const stage = this.#stage;
    if (act.people === 'absent') return;
    if (this.#obeys(app, act.people) && act.operation === 'move' && !readTruth(stage.world, app).isWell) return;
    const known = stage.listOperations(app).length;
    const isBegun = (): boolean =>
      stage.findOpenOperation(app) !== undefined || stage.listOperations(app).length > known;
    for (let nth = 1; nth <= tries && !isBegun(); nth += 1) {
      if (nth > 1) await this.#pause(120, 120);
      await this.#type(app, act).catch((error: Error) => {
        stage.refusals.push(error.message);
        stage.note(`not requested: ${error.message.slice(0, 300)}`);
      });
    }
  }

  /**
   * Requests one more move, as Muster advises, if an abandoned replacement move left users and the writer in different
   * regions.
   */
  async finishHalfMove(app: RunningApplication): Promise<void> {
    const stage = this.#stage;
    const isHalfMoved = stage.listOperations(app).some(({ ended }) => ended?.replacedBy !== undefined);
    const { isDown, routedTo, writer } = readTruth(stage.world, app);
    if (!isHalfMoved || !isDown || writer === routedTo || stage.findOpenOperation(app) !== undefined) return;
    await this.request(app, PLAIN_ACT);
    await this.attend('approve', 35);
  }

  /** Asks once for the promote of the whole group. If people believe that it is away, they only open its list. */
  async requestGroup(isAway = this.isAway(this.#stage.app)): Promise<void> {
    const stage = this.#stage;
    await this.#type(stage.app, PLAIN_ACT, GROUP, isAway).catch((error: Error) =>
      stage.note(`not requested: ${error.message.slice(0, 300)}`),
    );
  }

  /**
   * Answers the open operations' questions and pauses as `manners` says, until the operations end or `minutes` have
   * passed. Obedient people also stay while writes fail.
   */
  async attend(manners: Act['people'] | ChooseManner, minutes: number, approve_min = 0, pause_min = 0): Promise<void> {
    const stage = this.#stage;
    const chooseManner: ChooseManner = typeof manners === 'function' ? manners : () => manners;
    const until_ms = stage.now_ms() + minutes * MINUTE_MS;
    const { applications } = stage.world;
    const isNeeded = (app: RunningApplication): boolean =>
      stage.findOpenOperation(app) !== undefined || (this.#obeys(app, chooseManner(app)) && this.#obedience.hasWork());
    while (stage.now_ms() < until_ms && applications.some(isNeeded)) {
      for (const app of applications) {
        const manner = chooseManner(app);
        const answered = this.#obeys(app, manner)
          ? this.#obedience.act(approve_min)
          : this.#answer(app, manner, approve_min, pause_min);
        await answered.catch((error: Error) => stage.note(`not answered: ${error.message.slice(0, 100)}`));
      }
      await this.#pause(10, 10);
    }
  }

  abort(operation: Operation): Promise<void> {
    return this.#team.abort(operation);
  }

  /** Obedient people read Slack. Without it, and for other applications, they act like those who approve. */
  #obeys(app: RunningApplication, manner: Act['people']): boolean {
    return manner === 'obey' && app === this.#stage.app && this.#obedience.canReadSlack();
  }

  /** If Muster asks which database counts, people choose the true writer, whichever way they wanted to move. */
  async #type(app: RunningApplication, act: Act, name = app.name, isAway = this.isAway(app)): Promise<void> {
    await this.#typeOnce(app, act, name, isAway).catch((error: Error) => {
      const isWriterHome = app.writerRegion() === app.config.home;
      const [, kept] =
        new RegExp(`${isWriterHome ? 'failback' : 'promote'} ${name} keep ([\\w-]+)`).exec(error.message) ?? [];
      if (kept === undefined || act.operation !== 'move') throw error;
      return this.#typeOnce(app, act, name, isWriterHome, kept);
    });
  }

  async #typeOnce(
    app: RunningApplication,
    { operation, method, people, submit_min = 0 }: Act,
    name: string,
    isAway: boolean,
    kept?: string,
  ): Promise<void> {
    const command = {
      move: isAway ? 'failback' : 'promote',
      'live-drill': 'drill',
      drill: 'drill',
      'take-out': 'take-out',
      'put-back': 'put-back',
      unfence: 'unfence',
      reprotect: 'reprotect',
    };
    const lastWord = { 'live-drill': ' live', 'take-out': ` ${app.config.standby}` }[operation as string] ?? '';
    const line = `${command[operation]} ${name}${kept === undefined ? lastWord : ` keep ${kept}`}`;
    const region = app.config[isAway || operation === 'unfence' || operation === 'take-out' ? 'home' : 'standby'];
    const requester = this.#team.findRequester();
    const { id } = requester;
    const account = this.#team.findAccount(requester);
    this.#stage.note(`${id} types ${line}`);
    if (account === undefined) {
      const { status, err } = await atTerminal(this.#stage.world, id).type(line, {
        answers: answersFor('sameNames' in this.#setup ? region : (kept ?? region)),
      });
      if (status !== 0) throw new Error(err);
      return;
    }
    const person = this.#team.sitDown(account);
    const picks = this.#setup['picker'] === true && operation !== 'take-out' && kept === undefined;
    await person.type(`/dr ${picks ? line.replace(` ${name}`, '') : line}`);
    if (picks) await pickApplication(person, name);
    const hasPlan = (one: View): boolean => hasField('reason')(one) && !isChecking(one);
    const view = await person.waitForModal((one) => hasPlan(one) || isRefusal(one), { timeout_s: 60 });
    if (isRefusal(view)) throw new Error(person.read(view));
    const rival = this.#setup['joins'] === true ? this.#team.seatRival(requester, app) : undefined;
    await rival?.type(`/dr ${line}`);
    await this.#pause(10 + submit_min * 60, 30 + submit_min * 60);
    if (submit_min > 0) this.#stage.note(`${id} returns to a dialog that is ${submit_min} minutes old`);
    const chosen = people === 'insist' || name !== app.name ? method : chooseMethod(this.#stage, app, method, id);
    // The dialog offers only the methods that are possible.
    if (hasMethods(view)) await person.fill('Method', chosen).catch(() => undefined);
    await this.#team.submit(person, view);
    const rivalView = rival && this.#stage.world.slack.workspace.views.top(rival.user);
    const isRequested = this.#stage.world.slack.workspace.views.top(account) === undefined;
    if (rival && rivalView && hasPlan(rivalView) && isRequested) {
      this.#stage.note(`${rival.user} submits a dialog from before the request`);
      await this.#team
        .submit(rival, rivalView)
        .catch((error: Error) => this.#stage.note(`not joined: ${error.message.slice(0, 100)}`));
    }
    await this.#pause(5, 5);
  }

  /** People wait for Route 53's API, unless users fail in a home that has returned and could serve them. */
  async #leaveRoute53Stall(app: RunningApplication, operation: Operation): Promise<void> {
    const { database, home } = app.config;
    const { isWell, routedTo } = readTruth(this.#stage.world, app);
    const wayBack = operation.facts.verdict === 'lost' ? findWayBack(operation) : undefined;
    if (wayBack === undefined || wayBack === 'rebuild') return;
    if (isWell || routedTo !== home || app.application.faultShare(home) > 0) return;
    const kept = wayBack === 'keep-old' && database.kind !== 'none' ? database.home : undefined;
    await this.#typeOnce(app, PLAIN_ACT, app.name, true, kept);
  }

  /** Opens the way home that the operation's message offers, and submits it later without another look at the move. */
  async #hesitate(app: RunningApplication, { id }: Operation): Promise<void> {
    const { clock, config, slack } = this.#stage.world;
    const offer = slack.workspace.messages
      .ever(config.slack.channel)
      .filter((message) => shownBy(message)?.operation === id)
      .flatMap((message) => readAdvice(message, app.name, clock.now_ms()))
      .find(({ verb }) => verb === 'failback');
    if (offer === undefined) return;
    await this.#pause(60, 60);
    await this.#typeOnce(app, { ...PLAIN_ACT, submit_min: HESITATION_MIN }, app.name, true, offer.kept);
  }

  /** Brings back the one of a table's partners that is ahead, as the pause advises. */
  async #reunite(app: RunningApplication, { plan }: Operation, { isAhead, partner }: Separation): Promise<void> {
    const ahead = isAhead ? this.#stage.world.applications.find(({ name }) => name === partner) : app;
    if (ahead === undefined || this.#stage.findOpenOperation(ahead)?.plan.to === plan.from) return;
    await this.#type(ahead, PLAIN_ACT, ahead.name, plan.kind === 'promote');
    this.#hasReunited = true;
  }

  async #answer(app: RunningApplication, manner: Act['people'], approve_min: number, pause_min: number): Promise<void> {
    const stage = this.#stage;
    const operation = stage.findOpenOperation(app);
    if (operation === undefined || manner === 'sleep' || manner === 'absent') return;
    if (manner === 'leave' && !isAskingFirstApproval(operation)) return;
    const { id, rounds, steps } = operation;
    if (
      manner === 'abort' &&
      (steps.has('preflight') || isRotating(operation) || isRebuilding(operation) || rounds.length === 0) &&
      !this.#aborted.has(id)
    ) {
      this.#aborted.add(id);
      await this.#pause(0, 45);
      return this.abort(operation);
    }
    const round = rounds.at(-1)?.decision === undefined ? rounds.at(-1) : undefined;
    // The thread shows a decision at once, also if the step notices it later.
    const [shown] = listPausedSteps(operation);
    const pause = shown && findPauseDecision(stage.world.config, operation, shown) ? undefined : shown?.pause;
    const since = round?.askedAt ?? pause?.quietUntil ?? pause?.at;
    if (since === undefined || stage.isHindered('slack')) return;
    const forPause_min = Math.max(2, this.#pauses.has(id) ? 0 : pause_min);
    const needed_min = manner === 'late' ? 12 : round === undefined ? forPause_min : Math.max(0.3, approve_min);
    if (stage.now_ms() - Date.parse(since) < needed_min * MINUTE_MS) return;
    if (round !== undefined) return this.#team.decide(operation, manner === 'decline' ? 'modal:decline' : 'approve');
    if ((manner === 'wait' || manner === 'hesitate') && operation.noReturn === undefined)
      stage.unusedAborts.push({ id, paused_ms: Date.parse(since), at_ms: stage.now_ms() });
    if (manner === 'wait') return;
    if (manner === 'hesitate') return this.#hesitate(app, operation);
    if (shown !== undefined) return this.#answerPause(app, operation, shown, manner);
  }

  async #answerPause(
    app: RunningApplication,
    operation: Operation,
    shown: StepState,
    manner: Act['people'],
  ): Promise<void> {
    const stage = this.#stage;
    const { pause } = shown;
    // The writer is home, and home is lost: the pause asks for a promote.
    if (pause?.cause === 'region-lost' && operation.noReturn !== undefined && operation.plan.kind === 'failback') {
      await this.#type(app, PLAIN_ACT).catch((error: Error) => stage.note(`not requested: ${error.message}`));
      return this.#pause(60, 60);
    }
    // The first sentence, which Slack shows, names the opposite move.
    if (/^[^.]*`\/dr \w+ \S+` can take over/.test(pause?.why ?? ''))
      return this.#type(app, PLAIN_ACT, app.name, operation.plan.kind === 'promote');
    if (pause?.why.startsWith('the approval is too old, so press Abort')) {
      await this.abort(operation);
      for (let waited_s = 0; waited_s < 600 && stage.findOpenOperation(app); waited_s += 20) await this.#pause(20, 20);
      return this.request(app, PLAIN_ACT);
    }
    // A wave's member does not leave without a partner that has no move, and its pause names the partner's command.
    const advised = isWaveRequest(operation.request.group)
      ? /Request \/dr failback ([\w-]+)/.exec(pause?.why ?? '')
      : null;
    const partner = stage.world.applications.find(({ name }) => name === advised?.[1]);
    if (partner !== undefined) return this.#hasReunited ? this.abort(operation) : this.request(partner, PLAIN_ACT, 1);
    if (typeForwardingCommand(stage.world, app, pause?.why ?? '')) {
      stage.note('people enable write forwarding', 'trouble');
      return this.#team.decide(operation, 'retry');
    }
    if (pause?.waitsFor === 'records-by-hand') return replaceRecordsByHand(stage, app);
    if (pause?.waitsFor === 'route53-api') return this.#leaveRoute53Stall(app, operation);
    return this.#tryNextChoice(app, operation, shown, manner);
  }

  /** Answers a pause that asks for no particular work. */
  async #tryNextChoice(
    app: RunningApplication,
    operation: Operation,
    shown: StepState,
    manner: Act['people'],
  ): Promise<void> {
    const stage = this.#stage;
    const { id } = operation;
    const { pause } = shown;
    const nth = this.#pauses.get(id) ?? 0;
    this.#pauses.set(id, nth + 1);
    const separation = findSeparation(operation);
    const canReunite = separation?.isTable && !operation.plan.forced && stage.serves(operation.plan.from);
    if (canReunite && nth >= 2 && manner !== 'insist') return this.#reunite(app, operation, separation);
    const stallChoice = pause?.cause === 'stalled' ? chooseAtStall(app, operation, shown) : undefined;
    if (stallChoice === 'skip') return this.#team.decide(operation, stallChoice);
    // If the way back is refused or not approved, they try something else in between.
    if (stallChoice === 'move-back' && nth % 3 === 0)
      return this.#type(app, PLAIN_ACT, app.name, operation.plan.kind === 'promote');
    if (shown.step === 'await-sync' && shown.retryCount === 0) {
      typeCopyCommands(stage.world, app.config, pause?.commands ?? []);
    }
    // A team whose targets need the writer knows that Retry does not help.
    const lacksWriter = shown.step === 'scale-out' && 'targetsNeedWriter' in this.#setup;
    // So does one that has read of its proxy's idle connections in the plan.
    const isAtIdlePool = shown.step === 'promote-database' && operation.facts.oldWriterProxies !== undefined;
    const isExpected = nth === 0 && (lacksWriter || (isAtIdlePool && pause?.canSkip === true));
    const usual = isExpected ? 'skip' : (AT_PAUSES[nth % AT_PAUSES.length] ?? 'retry');
    const choice = usual === 'skip' && manner !== 'insist' ? reconsiderSkip(stage, app, operation, shown) : usual;
    return choice === 'abort' ? this.abort(operation) : this.#team.decide(operation, choice);
  }
}

/**
 * Plays the people who point the standby's tasks at their own cluster after a detach, because the global endpoint still
 * leads to the old writer. They revert this once the cluster has rejoined, as the failback's request tells them to.
 */
export function followDetach(world: World, app: RunningApplication, wasDetached = false): void {
  const { config, services } = app;
  const { database, standby } = config;
  if (database.kind !== 'aurora-global') return;
  const endpoint = services.rds.endpointOf(standby, database.standby);
  const isMember = services.rds.isMember(standby, database.standby);
  const isDetached = !isMember && (wasDetached || (app.writerRegion() === standby && endpoint !== undefined));
  world.clock.after(30_000, () => {
    if (isDetached !== wasDetached) app.useDatabaseEndpoint(standby, isDetached ? endpoint : undefined);
    followDetach(world, app, isDetached);
  });
}
