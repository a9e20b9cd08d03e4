import type { RefusalCode } from '../../core/base/refusals.ts';
import type { Operation } from '../../core/operation/operation.ts';
import type { Service } from '../../simulator/aws/service.ts';
import { fieldsOf } from '../../simulator/slack/inputs.ts';
import { type Json, objectsOf } from '../../simulator/slack/json.ts';
import type { Message, View } from '../../simulator/slack/model.ts';
import { type Person, WaitTimedOut } from '../../simulator/slack/person.ts';
import { ACCOUNT, type World } from '../world/world.ts';
import type { Script } from './scenario.ts';
import { confirms, hasField, isAskedAgain, isChecking, isRefusal, offers, refuses } from './seen.ts';

/** Slack accounts of the people in the example configuration. */
export const ANA = 'U0ANA';
export const BO = 'U0BO';
export const CHEN = 'U0CHEN';
/** A person who is listed in muster.yaml but is not an approver. */
export const DEE = 'U0DEE';

export const HOME = 'us-east-1';
export const STANDBY = 'us-west-2';

interface Asked {
  readonly application?: string;
  readonly reason: string;
  readonly method?: string;
}

/** Requests a promote as `person`: types the command, reads the plan, types the region and submits. */
export const askForPromote = (script: Script, person: Person, options: Asked): Promise<void> =>
  askFor('promote', STANDBY, script, person, options);

/** Requests a failback as `person`, through the command and its dialog. */
export const askForFailback = (script: Script, person: Person, options: Asked): Promise<void> =>
  askFor('failback', HOME, script, person, options);

/** Requests an unfence of the home region as `person`. */
export const askForUnfence = (script: Script, person: Person, options: Asked): Promise<void> =>
  askFor('unfence', HOME, script, person, options);

async function askFor(
  command: 'promote' | 'failback' | 'unfence',
  region: string,
  script: Script,
  person: Person,
  options: Asked,
): Promise<void> {
  script.commandGiven();
  await person.type(`/dr ${command} ${options.application ?? 'shop'}`);
  await askInDialog(script, person, region, options);
}

/** Starts a drill as `person`. The dialog asks only for a reason. */
export async function askForDrill(script: Script, person: Person, options: Asked): Promise<void> {
  script.commandGiven();
  await person.type(`/dr drill ${options.application ?? 'shop'}`);
  await startDrill(script, person, options.reason);
}

/** Waits for the drill dialog, enters the reason and submits. */
export async function startDrill(script: Script, person: Person, reason: string): Promise<void> {
  await person.waitForModal(hasField('reason'), { timeout_s: 60 });
  await script.pause(5, 15);
  await person.fill('reason', reason);
  const seen = await person.submit();
  if (seen.kind !== 'closed') throw new Error(`the rehearsal was refused: ${JSON.stringify(seen)}`);
}

/** Assigns a finding to an owner, with the due date that the dialog proposes. */
export async function takeFinding(person: Person, owner: string): Promise<void> {
  await person.click('modal:finding-assign');
  await person.waitForModal(hasField('owner'), { timeout_s: 60 });
  await person.fill('owner', owner);
  const seen = await person.submit();
  if (seen.kind !== 'closed') throw new Error(`the finding was not taken: ${JSON.stringify(seen)}`);
}

/** Closes a finding as its owner, who fixes the cause and says how. */
export async function closeFinding(person: Person, how: string): Promise<void> {
  await person.click('modal:finding-close', { in: /Owner: / });
  await person.waitForModal(hasField('reason'), { timeout_s: 60 });
  await person.fill('reason', how);
  const seen = await person.submit();
  if (seen.kind !== 'closed') throw new Error(`the finding was not closed: ${JSON.stringify(seen)}`);
}

/** Requests a live drill as `person`, either to the standby or back home. */
export async function askForLiveDrill(script: Script, person: Person, region: string, reason: string): Promise<void> {
  script.commandGiven();
  await person.type('/dr drill shop live');
  await askInDialog(script, person, region, { reason });
}

/** In the picker that opens: chooses the application and continues. */
export async function pickApplication(person: Person, application: string): Promise<void> {
  await person.waitForModal(hasField('application'), { timeout_s: 60 });
  await person.fill('application', application);
  const seen = await person.submit();
  if (seen.kind !== 'modal') throw new Error(`the picker led to no dialog: ${JSON.stringify(seen)}`);
}

/** In the dialog that is open: reads the plan, types the region and submits. */
export async function askInDialog(script: Script, person: Person, region: string, options: Asked): Promise<void> {
  await person.waitForModal(hasField('region'), { timeout_s: 60 });
  // Reading the plan takes longer than pressing a button.
  await script.pause(10, 30);
  await person.waitForModal((view) => !isChecking(view), { timeout_s: 60 });
  if (options.method !== undefined) await person.fill('method', options.method);
  await person.fill('region', region);
  await person.fill('reason', options.reason);
  const seen = await person.submit();
  if (seen.kind === 'errors' || seen.kind === 'error')
    throw new Error(`the dialog was refused: ${JSON.stringify(seen)}`);
}

/** Waits for the request in the channel, and approves it as `person`. */
export async function approve(script: Script, person: Person): Promise<void> {
  await person.waitForMessage(offers('approve'), { timeout_s: 300 });
  await script.pause(8, 25);
  await confirmApproval(script, person);
}

/** Presses Approve, reads the confirmation dialog, types the name if the dialog asks for one, and submits. */
export async function confirmApproval(script: Script, person: Person): Promise<void> {
  await person.click('approve');
  const seen = await fillApproval(script, person, await person.waitForModal(confirms('approve'), { timeout_s: 60 }));
  if (seen.kind === 'errors' || seen.kind === 'error') throw new Error(`not approved: ${JSON.stringify(seen)}`);
}

/**
 * Like `confirmApproval`, but tolerates a vote that does not count because it is late or the person's request already
 * counted.
 */
export async function approveIfCounted(script: Script, person: Person): Promise<void> {
  if (!(await isInTime(person.click('approve', { timeout_s: 60 })))) return;
  const isAnswered = (view: View): boolean => confirms('approve')(view) || isRefusal(view);
  const view = await person.waitForModal(isAnswered, { timeout_s: 60 });
  const seen = isRefusal(view) ? undefined : await fillApproval(script, person, view);
  if (seen === undefined || seen.kind === 'errors' || seen.kind === 'modal') await person.dismiss();
}

export async function fillApproval(script: Script, person: Person, view: View): ReturnType<Person['submit']> {
  await script.pause(3, 10);
  const field = ['region', 'cluster'].find((id) => hasField(id)(view));
  // The person must type the last word of the field's label.
  const label = fieldsOf(objectsOf(view.content, 'blocks')).find(({ blockId }) => blockId === field)?.label ?? '';
  if (field !== undefined) await person.fill(field, /[\w-]+$/.exec(label)?.[0] ?? '');
  if (hasField('reason')(view)) await person.fill('reason', 'it is only a report');
  return person.submit();
}

/**
 * Returns false if the wait times out. That is expected once a request is decided or expired, because its buttons
 * disappear.
 */
export async function isInTime(waiting: Promise<unknown>): Promise<boolean> {
  try {
    await waiting;
    return true;
  } catch (error) {
    if (error instanceof WaitTimedOut) return false;
    throw error;
  }
}

/** Presses Retry of a paused step, reads what it would do, and confirms it. */
export async function retry(person: Person): Promise<void> {
  await person.click('retry');
  await confirmRetry(person);
}

/** Submits the Retry confirmation dialog. Dismisses it if the step has meanwhile ended or been decided. */
export async function confirmRetry(person: Person): Promise<void> {
  // A Retry for a group names the members that it did not count for.
  const isReceipt = (view: View): boolean => view.content['callback_id'] === 'receipt';
  const isTooLate = (view: View): boolean => refuses('nothing-to-decide')(view) || refuses('already-decided')(view);
  const view = await person.waitForModal((one) => confirms('retry')(one) || isTooLate(one), { timeout_s: 60 });
  const seen = isTooLate(view) ? undefined : await person.submit();
  if (seen === undefined || (seen.kind === 'modal' && (isTooLate(seen.view) || isReceipt(seen.view))))
    await person.dismiss();
  else if (seen.kind !== 'closed') throw new Error(`not retried: ${JSON.stringify(seen)}`);
}

/** Presses Approve, expects the refusal `why`, and dismisses the dialog. */
export async function approveInVain(person: Person, why: RefusalCode): Promise<void> {
  await person.click('approve');
  await person.waitForModal(refuses(why), { timeout_s: 60 });
  await person.dismiss();
}

/** The usual case: the requester is paged, wakes up and asks. A second person reads and approves. */
export async function promoteByTwo(
  world: World,
  script: Script,
  options: { readonly application?: string; readonly reason: string; readonly method?: string },
): Promise<void> {
  // Until the requester is paged, awake and at a keyboard.
  await script.pause(60, 150);
  await askForPromote(script, world.person(ANA), options);
  await approve(script, world.person(BO));
}

/** Makes a call as a person in the AWS console, outside Muster's functions. */
export async function byHand(
  world: World,
  who: string,
  region: string,
  service: Service,
  action: string,
  input: object,
): Promise<void> {
  const { clock, random } = world;
  const caller = { name: `person:${who}`, region: undefined };
  await world.staleReads.run(service, action, input, { clock, random, accountId: ACCOUNT, region, caller });
}

/** Waits until Muster asks for another approval, and gives it as Ana and Bo. */
export async function approveAgain(world: World, script: Script): Promise<void> {
  for (const user of [ANA, BO]) {
    const person = world.person(user);
    await person.waitForMessage(isAskedAgain, { timeout_s: 3_600 });
    await script.pause(30, 90);
    await confirmApproval(script, person);
  }
}

/**
 * Approves every further question until the operation ends. Muster may ask again if an approval expires while AWS
 * rejects calls.
 */
export async function approveWhileAsked(world: World, script: Script): Promise<void> {
  for (let round = 2; ; round += 1) {
    const isOver = (): boolean => runningOperation(world) === undefined;
    const isAsked = (): boolean => runningOperation(world)?.rounds.length === round;
    await watchFor(world, `question ${round} or the end`, () => isOver() || isAsked(), 4 * 3_600);
    if (isOver()) return;
    await approveAgain(world, script);
  }
}

/** Checks the world once a second until something holds, like a person at a dashboard. */
export async function watchFor(world: World, what: string, holds: () => boolean, timeout_s = 3_600): Promise<void> {
  for (let waited_s = 0; waited_s < timeout_s; waited_s += 1) {
    if (holds()) return;
    await world.clock.sleep(1_000);
  }
  throw new Error(`waited ${timeout_s} s for ${what}`);
}

/** Returns whether the running operation has finished its `promote-database` step. */
export const isMoved = (world: World): boolean =>
  runningOperation(world)?.steps.get('promote-database')?.status === 'done';

/** The operation that runs now, as the ledger has it. */
export function runningOperation(world: World): Operation | undefined {
  return world
    .operationIds()
    .flatMap((id) => world.operation(id) ?? [])
    .find((operation) => operation.request.requestedAt !== undefined && operation.ended === undefined);
}

/** Clicks a button of a message that a person saw, even a stale one: Muster must cope with whatever Slack delivers. */
export async function press(world: World, user: string, message: Message, actionId: string): Promise<void> {
  for (const block of message.blocks) {
    const elements = block['elements'];
    if (!Array.isArray(elements)) continue;
    const element = elements.find((one) => isObject(one) && one['action_id'] === actionId);
    if (!isObject(element)) continue;
    await world.client.act({ user, blockId: String(block['block_id']), element }, message);
    return;
  }
  throw new Error(`the message has no button ${actionId}`);
}

const isObject = (value: unknown): value is Json => typeof value === 'object' && value !== null;
