import type { Config } from '../../../core/base/config/schema.ts';
import { onCall } from '../../world/people.ts';
import type { World } from '../../world/world.ts';
import { approveIfCounted, askInDialog, confirmRetry, isInTime, startDrill } from '../actions.ts';
import type { PauseChoice, RehearsedKind, Script } from '../scenario.ts';
import { hasField, isRefusal, offers } from '../seen.ts';
import { lastOf } from './failback.ts';
import { answersFor, atTerminal, done } from './without-slack.ts';

export interface Asked {
  /** People let users in when Muster asks about missing capacity. */
  readonly skipsCapacity?: true;
  readonly command: RehearsedKind;
  /** What people type after `/dr`, if that opens an operation of another name or needs more words. */
  readonly typed?: string;
  /** People abort the operation when a step pauses. */
  readonly abortsWhenPaused?: true;
  /** The button that a requester in Slack presses, in place of typing. */
  readonly button?: string;
  /** People stop attending to the operation once this holds. */
  readonly until?: () => boolean;
  /** People ask for the move as a live drill. */
  readonly isLiveDrill?: true;
  readonly application: string;
  /** The target region. For a drill, this is the standby. */
  readonly region: string;
  readonly reason: string;
}

/** A person of `muster.yaml` in a rehearsal: in Slack, or at the command line without an account there. */
export interface Member {
  /** The Slack account, or the name in muster.yaml of a person without one. */
  readonly id: string;
  readonly isApprover: boolean;
  /** Requests the operation. Returns false if Muster refuses, which ends the rehearsal. */
  request(world: World, script: Script, asked: Asked): Promise<boolean>;
  /** Approves the open request. With `isNew` the request was just posted, so the person takes time to read it first. */
  approve(world: World, script: Script, asked: Asked, isNew: boolean): Promise<void>;
  /** Decides about the paused step or the question that the message shows. */
  decide(world: World, asked: Pick<Asked, 'application' | 'region'>, choice: PauseChoice | 'decline'): Promise<void>;
}

const formatRequest = ({ command, application, isLiveDrill, typed }: Asked): string =>
  typed ?? (isLiveDrill ? `drill ${application} live` : `${command} ${application}`);

const inSlack = (user: string, isApprover: boolean): Member => ({
  id: user,
  isApprover,
  request: async (world, script, asked) => {
    const { command, region, reason } = asked;
    const person = world.person(user);
    script.commandGiven();
    await (asked.button === undefined ? person.type(`/dr ${formatRequest(asked)}`) : person.click(asked.button));
    const view = await person.waitForModal((one) => hasField('reason')(one) || isRefusal(one), {
      timeout_s: 60,
    });
    if (isRefusal(view)) {
      script.leave(person.read(view));
      return false;
    }
    if (command === 'drill') await startDrill(script, person, reason);
    else await askInDialog(script, person, region, { reason });
    return true;
  },
  approve: async (world, script, { command }, isNew) => {
    const person = world.person(user);
    if (isNew) {
      await person.waitForMessage(offers('approve'), { timeout_s: 300 });
      await script.pause(8, 25);
    }
    // Its buttons are gone if it has expired meanwhile.
    if (lastOf(world, command)?.ended === undefined) await approveIfCounted(script, person);
  },
  decide: async (world, _, choice) => {
    const person = world.person(user);
    if (
      !(await isInTime(
        person.click(choice === 'abort' || choice === 'decline' ? `modal:${choice}` : choice, { timeout_s: 60 }),
      ))
    )
      return;
    if (choice === 'retry') return confirmRetry(person);
    const view = await person.waitForModal((one) => hasField('reason')(one) || isRefusal(one), { timeout_s: 60 });
    if (!isRefusal(view)) await person.fill('reason', 'it does not help');
    if (isRefusal(view) || (await person.submit()).kind !== 'closed') await person.dismiss();
  },
});

const byCommandLine = (id: string, isApprover: boolean): Member => ({
  id,
  isApprover,
  request: async (world, script, asked) => {
    script.commandGiven();
    const { status, err } = await atTerminal(world, id).type(formatRequest(asked), {
      answers: answersFor(asked.region),
    });
    if (status !== 0) script.leave(err);
    return status === 0;
  },
  approve: async (world, script, { application, region }) => {
    await script.pause(8, 25);
    // A vote that does not count is none.
    await atTerminal(world, id).type(`approve ${application}`, { answers: answersFor(region) });
  },
  decide: async (world, { application, region }, choice) => {
    const result = await atTerminal(world, id).type(`${choice} ${application}`, { answers: answersFor(region) });
    // It may be too late for an abort.
    if (choice !== 'abort') done(result);
  },
});

/**
 * Returns the people in `muster.yaml`, those with a Slack account first. `slack.approverGroup` and the application's
 * `approvers` restrict who counts as an approver.
 */
export function membersOf(config: Config, application: string): readonly Member[] {
  const counted = config.slack.approverGroup === undefined ? undefined : onCall(config);
  const ownIds = config.applications[application]?.approvers;
  const people = Object.entries(config.people).map(
    ([id, person]) => [id, { ...person, approver: person.approver && ownIds?.includes(id) !== false }] as const,
  );
  return [
    ...people.flatMap(
      ([
        ,
        {
          approver,
          slack: [account],
        },
      ]) => (account === undefined ? [] : [inSlack(account, approver && counted?.includes(account) !== false)]),
    ),
    ...people.flatMap(([id, { approver, slack, aws = [] }]) =>
      slack.length > 0 || aws.length === 0 ? [] : [byCommandLine(id, approver && counted === undefined)],
    ),
  ];
}
