import { findPauseDecision } from '../../core/engine/approvals.ts';
import { isGroupRound, isPausedForWave } from '../../core/engine/groups.ts';
import type { Operation } from '../../core/engine/operation.ts';
import { listPausedSteps } from '../../core/slack/messages/state.ts';
import { fieldsOf } from '../../simulator/slack/inputs.ts';
import { objectsOf } from '../../simulator/slack/json.ts';
import type { Message, View } from '../../simulator/slack/model.ts';
import type { Person } from '../../simulator/slack/person.ts';
import { confirmRetry, pickApplication } from '../rehearsal/actions.ts';
import { GROUP } from '../rehearsal/scenarios/groups.ts';
import { answersFor, atTerminal } from '../rehearsal/scenarios/without-slack.ts';
import { confirms, hasField, isChecking, isRefusal } from '../rehearsal/seen.ts';
import type { RunningApplication } from '../world/applications.ts';
import { onCall, UNLISTED_ON_CALL } from '../world/people.ts';
import { typeCopyCommands } from '../world/typed-aws.ts';
import type { World } from '../world/world.ts';
import { askForSame } from './joining.ts';
import { chooseAtStall, chooseMethod, reconsiderSkip } from './objections.ts';
import { type Act, PLAIN_ACT } from './run.ts';
import type { Setup } from './settings.ts';
import { findKeptDatabase, MINUTE_MS, type Stage } from './stage.ts';
import { isWritingAstray, readTruth } from './truth.ts';
import { typeForwardingCommand } from './write-forwarding.ts';

/** A person of `muster.yaml`. Without a Slack account they use the command line. */
interface Member {
  readonly id: string;
  readonly account: string | undefined;
  readonly isApprover: boolean;
  readonly hasTerminal: boolean;
}

/** What people do about the same operation's pauses, one after the other. */
const AT_PAUSES = ['retry', 'retry', 'skip', 'abort'] as const;

const isRotating = ({ plan, rounds }: Operation): boolean =>
  plan.rotation !== undefined && rounds.at(-1)?.decision !== undefined;

const isRebuilding = ({ plan, steps }: Operation): boolean => plan.kind === 'reprotect' && steps.has('recreate-home');

const hasMethods = ({ content }: View): boolean =>
  fieldsOf(objectsOf(content, 'blocks')).some(({ label }) => label === 'Method');

/** The people of a run. They do one thing at a time, and press only what their screen offers. */
export class People {
  readonly #stage: Stage;
  readonly #members: readonly Member[];
  readonly #pauses = new Map<string, number>();
  readonly #aborted = new Set<string>();
  readonly #pause: (low_s: number, high_s: number) => Promise<void>;
  readonly #setup: Setup;

  constructor(stage: Stage, setup: Setup) {
    const { config, clock, random } = stage.world;
    const draws = random.split('people');
    const counted = config.slack.approverGroup === undefined ? undefined : onCall(config);
    this.#stage = stage;
    this.#setup = setup;
    this.#pause = (low_s, high_s) => clock.sleep(draws.between(low_s, high_s) * 1000);
    this.#members = Object.entries(config.people)
      .filter(([, { slack, aws = [] }]) => slack.length + aws.length > 0)
      .map(([id, { approver, slack, aws = [] }]) => ({
        id,
        account: slack[0],
        hasTerminal: aws.length > 0,
        isApprover: approver && counted?.includes(slack[0] ?? '') !== false,
      }));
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
    await this.#type(app, PLAIN_ACT, app.name, false).catch((error: Error) =>
      stage.note(`not requested: ${error.message.slice(0, 300)}`),
    );
    await this.attend('approve', 35);
  }

  /** Asks for the act's operation. If a move is refused, people try twice more. */
  async request(app: RunningApplication, act: Act, tries = act.operation === 'move' ? 3 : 1): Promise<void> {
    const stage = this.#stage;
    const known = stage.listOperations(app).length;
    const isBegun = (): boolean =>
      stage.findOpenOperation(app) !== undefined || stage.listOperations(app).length > known;
    for (let nth = 1; nth <= tries && !isBegun(); nth += 1) {
      if (nth > 1) await this.#pause(120, 120);
      await this.#type(app, act).catch((error: Error) => stage.note(`not requested: ${error.message.slice(0, 300)}`));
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

  /** Asks once for the promote of the whole group. */
  async requestGroup(): Promise<void> {
    const stage = this.#stage;
    await this.#type(stage.app, PLAIN_ACT, GROUP).catch((error: Error) =>
      stage.note(`not requested: ${error.message.slice(0, 300)}`),
    );
  }

  /**
   * Answers the open operations' questions and pauses as `manner` says, until the operations end or `minutes` have
   * passed.
   */
  async attend(manner: Act['people'], minutes: number): Promise<void> {
    const stage = this.#stage;
    const until_ms = stage.now_ms() + minutes * MINUTE_MS;
    const { applications } = stage.world;
    while (stage.now_ms() < until_ms && applications.some((app) => stage.findOpenOperation(app))) {
      for (const app of applications) {
        await this.#answer(app, manner).catch((error: Error) =>
          stage.note(`not answered: ${error.message.slice(0, 100)}`),
        );
      }
      await this.#pause(10, 10);
    }
  }

  /** Aborts the operation, or its whole group if it belongs to one. */
  async abort(operation: Operation): Promise<void> {
    const { id } = operation.request.group ?? operation;
    const { world } = this.#stage;
    const member = this.#members.findLast(({ isApprover }) => isApprover);
    if (member === undefined) return;
    this.#stage.note(`${member.id} aborts ${id}`);
    if (member.account === undefined)
      await atTerminal(world, member.id).type(`abort ${id}`, { answers: answersFor('') });
    else await world.client.command(member.account, world.config.slack.channel, `/dr abort ${id}`);
  }

  /** Slack gives an app 3 s to open a dialog, so a slow Slack opens none. People then use the command line if they can. */
  #findAccount({ account, hasTerminal }: Member): string | undefined {
    return hasTerminal && this.#stage.faults.has('slack-slow') ? undefined : account;
  }

  #sitDown(account: string): Person {
    this.#stage.world.slack.workspace.views.clear(account);
    return this.#stage.world.person(account);
  }

  #mayApprove({ id, isApprover }: Member, application: string): boolean {
    return isApprover && this.#stage.world.config.applications[application]?.approvers?.includes(id) !== false;
  }

  /** If a move needs all approvers besides the requester, another person makes the request. */
  #findRequester(): Member {
    const { people, requesterCounts } = this.#stage.world.config.approvals.promote;
    const approvers = this.#members.filter((one) => this.#mayApprove(one, this.#stage.app.name));
    const guest = this.#members.find((one) => !approvers.includes(one));
    const requester = (!requesterCounts && approvers.length <= people ? guest : undefined) ?? approvers[0] ?? guest;
    if (requester === undefined) throw new Error('muster.yaml names no person who could ask for an operation');
    return requester;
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
    { operation, method, people }: Act,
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
    const requester = this.#findRequester();
    const { id } = requester;
    const account = this.#findAccount(requester);
    this.#stage.note(`${id} types ${line}`);
    if (account === undefined) {
      const { status, err } = await atTerminal(this.#stage.world, id).type(line, {
        answers: answersFor(kept ?? region),
      });
      if (status !== 0) throw new Error(err);
      return;
    }
    const person = this.#sitDown(account);
    const picks = this.#setup['picker'] === true && operation !== 'take-out' && kept === undefined;
    await person.type(`/dr ${picks ? line.replace(` ${name}`, '') : line}`);
    if (picks) await pickApplication(person, name);
    const hasPlan = (one: View): boolean => hasField('reason')(one) && !isChecking(one);
    const view = await person.waitForModal((one) => hasPlan(one) || isRefusal(one), { timeout_s: 60 });
    if (isRefusal(view)) throw new Error(person.read(view));
    const rival = this.#setup['joins'] === true ? this.#seatRival(requester, app) : undefined;
    await rival?.type(`/dr ${line}`);
    await this.#pause(10, 30);
    const chosen = people === 'insist' || name !== app.name ? method : chooseMethod(this.#stage, app, method, id);
    // The dialog offers only the methods that are possible.
    if (hasMethods(view)) await person.fill('Method', chosen).catch(() => undefined);
    await this.#submit(person, view);
    const rivalView = rival && this.#stage.world.slack.workspace.views.top(rival.user);
    const isRequested = this.#stage.world.slack.workspace.views.top(account) === undefined;
    if (rival && rivalView && hasPlan(rivalView) && isRequested) {
      this.#stage.note(`${rival.user} submits a dialog from before the request`);
      await this.#submit(rival, rivalView).catch((error: Error) =>
        this.#stage.note(`not joined: ${error.message.slice(0, 100)}`),
      );
    }
    await this.#pause(5, 5);
  }

  /** Returns another approver, who opens the same dialog as the requester and is a moment slower. */
  #seatRival(requester: Member, app: RunningApplication): Person | undefined {
    const rival = this.#members.find((one) => one !== requester && this.#mayApprove(one, app.name));
    const account = rival && this.#findAccount(rival);
    return account === undefined ? undefined : this.#sitDown(account);
  }

  async #submit(person: Person, view: View): Promise<void> {
    for (const { blockId, label } of fieldsOf(objectsOf(view.content, 'blocks'))) {
      // People must type the last word of the label.
      if (blockId === 'region' || blockId === 'cluster') await person.fill(blockId, /[\w-]+$/.exec(label)?.[0] ?? '');
      if (blockId === 'reason') await person.fill(blockId, 'drawn by the explorer');
    }
    const seen = await person.submit();
    if (seen.kind === 'errors' || seen.kind === 'error')
      throw new Error(Object.values('errors' in seen ? seen.errors : [seen.text]).join(' '));
  }

  async #answer(app: RunningApplication, manner: Act['people']): Promise<void> {
    const stage = this.#stage;
    const operation = stage.findOpenOperation(app);
    if (operation === undefined || manner === 'sleep') return;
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
    const since = round?.askedAt ?? pause?.at;
    if (since === undefined || stage.isHindered('slack')) return;
    const needed_min = manner === 'late' ? 12 : round === undefined ? 2 : 0.3;
    if (stage.now_ms() - Date.parse(since) < needed_min * MINUTE_MS) return;
    if (round !== undefined) return this.#decide(operation, manner === 'decline' ? 'modal:decline' : 'approve');
    // The writer is home, and home is lost: the pause asks for a promote.
    if (pause?.cause === 'region-lost' && operation.noReturn !== undefined && operation.plan.kind === 'failback') {
      await this.#type(app, PLAIN_ACT).catch((error: Error) => stage.note(`not requested: ${error.message}`));
      return this.#pause(60, 60);
    }
    if (typeForwardingCommand(stage.world, app, pause?.why ?? '')) {
      stage.note('people enable write forwarding', 'trouble');
      return this.#decide(operation, 'retry');
    }
    const nth = this.#pauses.get(id) ?? 0;
    this.#pauses.set(id, nth + 1);
    const stallChoice = shown && pause?.cause === 'stalled' ? chooseAtStall(app, operation, shown) : undefined;
    if (stallChoice === 'skip') return this.#decide(operation, stallChoice);
    // If the way back is refused or not approved, they try something else in between.
    if (stallChoice === 'move-back' && nth % 3 === 0)
      return this.#type(app, PLAIN_ACT, app.name, operation.plan.kind === 'promote');
    if (shown?.step === 'await-sync' && shown.retryCount === 0) {
      typeCopyCommands(stage.world, app.config, pause?.commands ?? []);
    }
    const usual = AT_PAUSES[nth % AT_PAUSES.length] ?? 'retry';
    const choice =
      usual === 'skip' && manner !== 'insist' && shown ? reconsiderSkip(stage, app, operation, shown) : usual;
    return choice === 'abort' ? this.abort(operation) : this.#decide(operation, choice);
  }

  /** An approver who has not answered the open question decides. The requester comes last. */
  async #decide(operation: Operation, button: string): Promise<void> {
    const { application, rounds } = operation;
    const round = rounds.at(-1);
    const voted = round?.decision === undefined ? (round?.votes ?? []).map(({ identity }) => identity) : [];
    const requester = this.#findRequester();
    const member = [...this.#members.filter((one) => one !== requester), requester].find(
      (one) => this.#mayApprove(one, application) && !voted.includes(one.id),
    );
    if (member === undefined) return;
    const outsider = this.#members.find((one) => one.isApprover && !this.#mayApprove(one, application));
    if (outsider !== undefined && button === 'approve') {
      await this.#press(outsider, operation, button).catch((error: Error) =>
        this.#stage.note(`${outsider.id} is refused: ${error.message.slice(0, 100)}`),
      );
    }
    await this.#press(member, operation, button);
  }

  async #press(member: Member, operation: Operation, button: string): Promise<void> {
    const { plan, request, rounds } = operation;
    const round = rounds.at(-1);
    const isOfGroup = round?.decision === undefined ? isGroupRound(operation, round) : isPausedForWave(operation);
    const { id } = (isOfGroup && request.group) || operation;
    const account = this.#findAccount(member);
    if (account === undefined) {
      if (button === 'skip' && !isOfGroup) this.#stage.note(`${member.id} skips a step`, 'skip');
      const line = `${button.replace('modal:', '')} ${id}`;
      await atTerminal(this.#stage.world, member.id).type(line, {
        answers: answersFor(findKeptDatabase(plan) ?? plan.to),
      });
      return;
    }
    if (button === 'approve' && this.#setup['joins'] === true) {
      const joiner = this.#sitDown(account);
      const confirmation = await askForSame(joiner, operation);
      this.#stage.note(`${member.id} asks for ${id} too, and gets ${confirmation ? 'its' : 'no'} confirmation`);
      if (confirmation !== undefined) return this.#submit(joiner, confirmation);
    }
    const person = this.#sitDown(account);
    const isOfOperation = ({ blocks }: Message): boolean => JSON.stringify(blocks).includes(id);
    if (button === 'approve' && this.#setup['onCall'] === true) {
      await this.#sitDown(UNLISTED_ON_CALL).click(button, { timeout_s: 30, in: isOfOperation });
    }
    await person.click(button, { timeout_s: 30, in: isOfOperation });
    if (button === 'retry') return confirmRetry(person);
    const isLoaded = (view: View): boolean => confirms('approve')(view) || hasField('reason')(view) || isRefusal(view);
    const view = await person.waitForModal(isLoaded, { timeout_s: 60 });
    if (isRefusal(view)) throw new Error(person.read(view));
    if (button === 'skip' && !isOfGroup) this.#stage.note(`${member.id} skips a step`, 'skip');
    await this.#submit(person, view);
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
