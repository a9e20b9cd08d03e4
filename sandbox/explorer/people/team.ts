import { isWaveRequest } from '../../../core/events/group-request.ts';
import { isGroupRound, isPausedForWave } from '../../../core/operation/groups/groups.ts';
import { findWaveStage } from '../../../core/operation/groups/wave-stages.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { fieldsOf } from '../../../simulator/slack/inputs.ts';
import { objectsOf } from '../../../simulator/slack/json.ts';
import type { Message, View } from '../../../simulator/slack/model.ts';
import type { Person } from '../../../simulator/slack/person.ts';
import { buttonIn } from '../../../simulator/slack/screen.ts';
import { confirmRetry } from '../../rehearsal/actions.ts';
import { answersFor, atTerminal } from '../../rehearsal/scenarios/without-slack.ts';
import { confirms, hasField, isRefusal } from '../../rehearsal/seen.ts';
import type { StopByHand } from '../../rehearsal/stop-by-hand.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { onCall, UNLISTED_ON_CALL } from '../../world/people.ts';
import type { Setup } from '../settings/settings.ts';
import { findKeptDatabase, type Stage } from '../stage.ts';
import { askForSame } from './joining.ts';

/** While some members of a wave ask for their move, this button approves the preparation of the others. */
const FIRST_STAGE_LABEL = 'Approve stage 1 ...';

/** A person of `muster.yaml`. Without a Slack account they use the command line. */
interface Member {
  readonly id: string;
  readonly account: string | undefined;
  readonly isApprover: boolean;
  readonly hasTerminal: boolean;
}

/** The people of `muster.yaml`: who of them requests and decides, and how they do that in Slack or at a terminal. */
export class Team {
  readonly #stage: Stage;
  readonly #setup: Setup;
  readonly #members: readonly Member[];
  readonly #byHand: StopByHand | undefined;

  /** Without `byHand`, people confirm that all writes have stopped, and stop nothing. */
  constructor(stage: Stage, setup: Setup, byHand?: StopByHand) {
    const { config } = stage.world;
    const counted = config.slack.approverGroup === undefined ? undefined : onCall(config);
    this.#stage = stage;
    this.#setup = setup;
    this.#byHand = byHand;
    this.#members = Object.entries(config.people)
      .filter(([, { slack, aws = [] }]) => slack.length + aws.length > 0)
      .map(([id, { approver, slack, aws = [] }]) => ({
        id,
        account: slack[0],
        hasTerminal: aws.length > 0,
        isApprover: approver && counted?.includes(slack[0] ?? '') !== false,
      }));
  }

  /** Aborts the operation, or its whole group if it belongs to one. People stop a wave by the group's name. */
  async abort(operation: Operation): Promise<void> {
    const { group } = operation.request;
    const id = group !== undefined && isWaveRequest(group) ? group.name : (group ?? operation).id;
    const member = this.#members.findLast(({ isApprover }) => isApprover);
    if (member === undefined) return;
    this.#stage.note(`${member.id} aborts ${id}`);
    await this.#typeStop(member, `abort ${id}`);
  }

  /** Declines for one member of a group. The button of the group's message would decline for all. */
  async declineAlone({ application }: Operation): Promise<void> {
    const member = this.#members.findLast((one) => this.#mayApprove(one, application));
    if (member === undefined) return;
    this.#stage.note(`${member.id} declines ${application}`);
    await this.#typeStop(member, `decline ${application}`);
  }

  async #typeStop({ account, id }: Member, line: string): Promise<void> {
    const { world } = this.#stage;
    if (account === undefined) await atTerminal(world, id).type(line, { answers: answersFor('') });
    else await world.client.command(account, world.config.slack.channel, `/dr ${line}`);
  }

  /** Slack gives an app 3 s to open a dialog, so a slow Slack opens none. People then use the command line if they can. */
  findAccount({ account, hasTerminal }: Member): string | undefined {
    return hasTerminal && this.#stage.faults.has('slack-slow') ? undefined : account;
  }

  sitDown(account: string): Person {
    this.#stage.world.slack.workspace.views.clear(account);
    return this.#stage.world.person(account);
  }

  #mayApprove({ id, isApprover }: Member, application: string): boolean {
    return isApprover && this.#stage.world.config.applications[application]?.approvers?.includes(id) !== false;
  }

  /** If a move needs all approvers besides the requester, another person makes the request. */
  findRequester(): Member {
    const { people, requesterCounts } = this.#stage.world.config.approvals.promote;
    const approvers = this.#members.filter((one) => this.#mayApprove(one, this.#stage.app.name));
    const guest = this.#members.find((one) => !approvers.includes(one));
    const requester = (!requesterCounts && approvers.length <= people ? guest : undefined) ?? approvers[0] ?? guest;
    if (requester === undefined) throw new Error('muster.yaml names no person who could request an operation');
    return requester;
  }

  /** Returns another approver, who opens the same dialog as the requester and is a moment slower. */
  seatRival(requester: Member, app: RunningApplication): Person | undefined {
    const rival = this.#members.find((one) => one !== requester && this.#mayApprove(one, app.name));
    const account = rival && this.findAccount(rival);
    return account === undefined ? undefined : this.sitDown(account);
  }

  async submit(person: Person, view: View): Promise<void> {
    for (const { block, blockId, element, label } of fieldsOf(objectsOf(view.content, 'blocks'))) {
      // People must type the last word of the label.
      if (blockId === 'region' || blockId === 'cluster') await person.fill(blockId, /[\w-]+$/.exec(label)?.[0] ?? '');
      else if (blockId === 'reason' || (element['type'] === 'plain_text_input' && block['optional'] !== true))
        await person.fill(blockId, 'drawn by the explorer');
    }
    const seen = await person.submit();
    if (seen.kind === 'errors' || seen.kind === 'error')
      throw new Error(Object.values('errors' in seen ? seen.errors : [seen.text]).join(' '));
  }

  /** An approver who has not answered the open question decides. The requester comes last. */
  async decide(operation: Operation, button: string): Promise<void> {
    const { application, rounds } = operation;
    const round = rounds.at(-1);
    const voted = round?.decision === undefined ? (round?.votes ?? []).map(({ identity }) => identity) : [];
    const requester = this.findRequester();
    const member = [...this.#members.filter((one) => one !== requester), requester].find(
      (one) => this.#mayApprove(one, application) && !voted.includes(one.id),
    );
    if (member === undefined) return;
    if (button === 'approve') this.#byHand?.followRequest(operation);
    if (button === 'retry') this.#byHand?.followQuestion(operation);

    const outsider = this.#members.find((one) => one.isApprover && !this.#mayApprove(one, application));
    // The press of another team's approver would answer that team's own question.
    if (outsider !== undefined && button === 'approve' && !('twoTeams' in this.#setup)) {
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
    const account = this.findAccount(member);
    if (account === undefined) {
      if (button === 'skip' && !isOfGroup) this.#stage.note(`${member.id} skips a step`, 'skip');
      const line = `${button.replace('modal:', '')} ${id}`;
      await atTerminal(this.#stage.world, member.id).type(line, {
        answers: answersFor('sameNames' in this.#setup ? plan.to : (findKeptDatabase(plan) ?? plan.to)),
      });
      return;
    }
    if (button === 'approve' && this.#setup['joins'] === true) {
      const joiner = this.sitDown(account);
      const confirmation = await askForSame(joiner, operation);
      this.#stage.note(`${member.id} requests ${id} too, and gets ${confirmation ? 'its' : 'no'} confirmation`);
      if (confirmation !== undefined) return this.submit(joiner, confirmation);
    }
    const person = this.sitDown(account);
    const isOfOperation = ({ blocks }: Message): boolean => JSON.stringify(blocks).includes(id);
    if (button === 'approve' && this.#setup['onCall'] === true) {
      await this.sitDown(UNLISTED_ON_CALL).click(button, { timeout_s: 30, in: isOfOperation });
    }
    const hasOwnButton =
      button === 'approve' &&
      findWaveStage(operation) === 'prepare' &&
      person.messages().some((one) => isOfOperation(one) && buttonIn(one, one.blocks, FIRST_STAGE_LABEL));
    await person.click(hasOwnButton ? FIRST_STAGE_LABEL : button, { timeout_s: 30, in: isOfOperation });
    if (button === 'retry') return confirmRetry(person);
    const isLoaded = (view: View): boolean => confirms('approve')(view) || hasField('reason')(view) || isRefusal(view);
    const view = await person.waitForModal(isLoaded, { timeout_s: 60 });
    if (isRefusal(view)) throw new Error(person.read(view));
    if (button === 'skip' && !isOfGroup) this.#stage.note(`${member.id} skips a step`, 'skip');
    await this.submit(person, view);
  }
}
