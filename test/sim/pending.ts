import { expect } from 'vitest';
import type { EventData, EventType } from '../../core/events/events.ts';
import { ANA, askForPromote, STANDBY } from '../../sandbox/rehearsal/actions.ts';
import { offers } from '../../sandbox/rehearsal/seen.ts';
import type { World } from '../../sandbox/world/world.ts';
import type { Json } from '../../simulator/slack/json.ts';
import type { Message } from '../../simulator/slack/model.ts';
import { actionPayload, actionRequest, buttonOf, type Told, toldBy } from './requests.ts';
import { type Snapshot, snapshot } from './snapshot.ts';
import { getNewestOperationId, listStreamEvents, type Stage } from './world.ts';

/** An operation that waits for a second vote, and its message in the channel. */
export interface Pending {
  readonly stage: Stage;
  readonly operation: string;
  readonly request: () => Message;
}

/** Long enough for one click's answer, users.info timing out included. */
const CLICK_S = 12;

export async function askedFor(stage: Stage, reason = 'us-east-1 does not answer'): Promise<Pending> {
  await stage.play(() => askForPromote(stage.script, stage.world.person(ANA), { reason }));
  await stage.play(() => stage.world.person(ANA).waitForMessage(offers('approve'), { timeout_s: 300 }));
  // The pre-warm has been called for by now.
  await stage.pass(10);
  const { channel } = stage.config.slack;
  const operation = getNewestOperationId(stage.world);
  const request = (): Message => {
    const found = stage.world.slack.workspace.messages
      .in(channel)
      .findLast((message) => message.thread_ts === undefined && JSON.stringify(message.blocks).includes(operation));
    if (found === undefined) throw new Error(`no message of ${operation} in the channel`);
    return found;
  };
  return { stage, operation, request };
}

/** A click on a button as it was seen in `message`. */
export function click(pending: Pending, user: string, actionId: string, message = pending.request()): Promise<Told> {
  // A request shows Abort until its question is asked, with the same value as Decline. A slow client may still show it.
  const isStaleAbort = actionId === 'modal:abort' && !offers(actionId)(message);
  const { blockId, element } = buttonOf(message, isStaleAbort ? 'modal:decline' : actionId);
  const acted = { user, blockId, element: { ...element, action_id: actionId } };
  return toldBy(pending.stage, user, () => pending.stage.world.client.act(acted, message), CLICK_S);
}

/** Presses Approve, and confirms what the dialog asks. A refusal is told in the dialog; then nothing is submitted. */
export async function approveBy(pending: Pending, user: string, message = pending.request()): Promise<Told> {
  const { stage } = pending;
  const pressed = await click(pending, user, 'approve', message);
  const view = stage.world.slack.workspace.views.top(user);
  return view?.content['submit'] === undefined ? pressed : submit(stage, user, { region: STANDBY });
}

/** The same click, with what an attacker would change in it. Answers what was said to the person. */
export async function tamperedClick(pending: Pending, user: string, actionId: string, changes: Json): Promise<Told> {
  const { stage } = pending;
  const payload = actionPayload(stage.world, user, pending.request(), actionId, changes);
  return toldBy(stage, user, () => stage.world.network.send(actionRequest(stage.world, payload), SLACK), CLICK_S);
}

const SLACK = { name: 'slack', region: undefined };

/** Shows a person the dialog of Decline or Abort, as if they had opened it before they lost their role. */
export async function openStopDialogWithoutRole(pending: Pending, user: string, actionId: string): Promise<void> {
  const { views } = pending.stage.world.slack.workspace;
  await click(pending, ANA, actionId);
  views.open(user, views.top(ANA)?.content ?? expect.unreachable());
  views.clear(ANA);
}

/** Fills the open dialog's fields, without waiting, and submits it. */
export function submit(stage: Stage, user: string, fields: Readonly<Record<string, string>>): Promise<Told> {
  return toldBy(stage, user, () => stage.world.client.submit(filled(stage.world, user, fields)), CLICK_S);
}

export function filled(world: World, user: string, fields: Readonly<Record<string, string>>) {
  const { views } = world.slack.workspace;
  const view = views.top(user);
  if (view === undefined) throw new Error(`${user} has no dialog open`);
  const asked = JSON.stringify(view.content);
  const typed = Object.entries(fields)
    .filter(([block]) => asked.includes(`"block_id":"${block}"`))
    .map(([block, value]) => [block, { value: { type: 'plain_text_input', value } }]);
  return views.draft(view, { ...view.draft, ...Object.fromEntries(typed) });
}

type Vote = EventData['vote'];
export const votesOf = ({ stage, operation }: Pending): readonly Vote[] =>
  listStreamEvents(stage.world, stage.world.streams.vote(operation)).flatMap((event) =>
    event.type === 'vote' ? [event.data] : [],
  );

/** What time alone writes while an operation waits: it says nothing of what people decided. */
const BY_TIME: readonly EventType[] = [
  'approval-waiting',
  'approval-paged',
  'message-posted',
  'thread-told',
  'question-posted',
  'question-closed',
  'vote',
];

interface Facts extends Omit<Snapshot, 'ledger' | 'mutations'> {
  readonly events: readonly string[];
}

async function factsOf({ stage }: Pending): Promise<Facts> {
  const { ledger, mutations: _, ...rest } = await snapshot(stage.world);
  const streams = Object.keys(ledger).flatMap((stream) => listStreamEvents(stage.world, stream));
  const events = streams.filter((event) => !BY_TIME.includes(event.type)).map((event) => JSON.stringify(event));
  return { ...rest, events };
}

/** Runs `action`; the world stays, and of the ledger only votes may be new, every one of them refused. */
export async function expectOnlyRefusals<T>(
  pending: Pending,
  action: () => Promise<T>,
): Promise<{ readonly result: T; readonly refusals: readonly (string | undefined)[] }> {
  const before = await factsOf(pending);
  const votes = votesOf(pending).length;
  const result = await action();
  expect(await factsOf(pending)).toEqual(before);
  const fresh = votesOf(pending).slice(votes);
  expect(fresh.filter((vote) => vote.accepted)).toEqual([]);
  return { result, refusals: fresh.map((vote) => vote.refusal) };
}
