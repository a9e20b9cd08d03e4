import { expect } from 'vitest';
import { refusalIn } from '../../sandbox/rehearsal/seen.ts';
import type { World } from '../../sandbox/world/world.ts';
import type { Json } from '../../simulator/slack/json.ts';
import type { Message } from '../../simulator/slack/model.ts';
import { commandBody, commandForm, interactionBody, messageAction } from '../../simulator/slack/payloads.ts';
import { headersOf } from '../../simulator/slack/signature.ts';
import type { WireRequest, WireResponse } from '../../simulator/wire.ts';
import { snapshot } from './snapshot.ts';
import type { Stage } from './world.ts';

/** The time to wait for every answer to appear. Muster needs some seconds to observe a lost region. */
const SETTLE_S = 20;

export const secretOf = (world: World): string => world.slack.workspace.spec.signingSecret;

/** Builds a request with this body, signed as Slack would sign it now. */
export function signed(world: World, body: string): WireRequest {
  const timestamp_s = Math.floor(world.clock.now_ms() / 1000);
  const url = new URL(world.deployment.requestUrl);
  return {
    method: 'POST',
    url,
    headers: { host: url.host, ...headersOf({ body, secret: secretOf(world), timestamp_s }) },
    body: new TextEncoder().encode(body),
  };
}

export function commandRequest(world: World, user: string, text: string, changes: Record<string, string> = {}) {
  const typed = { user, channel: world.config.slack.channel, command: '/dr', text };
  return signed(world, commandBody({ ...commandForm(typed, world.slack.workspace), ...changes }));
}

/** Returns a message's button and the id of its block. Throws if the message has no such button. */
export function buttonOf(message: Message, actionId: string): { readonly blockId: string; readonly element: Json } {
  for (const block of message.blocks) {
    const elements = Array.isArray(block['elements']) ? (block['elements'] as readonly Json[]) : [];
    const element = elements.find((one) => one['action_id'] === actionId);
    if (element !== undefined) return { blockId: String(block['block_id']), element };
  }
  throw new Error(`the message has no button ${actionId}`);
}

export function actionPayload(
  world: World,
  user: string,
  message: Message,
  actionId: string,
  changes: Json = {},
): Json {
  const { blockId, element } = buttonOf(message, actionId);
  const acted = { user, blockId, element: { ...element, ...changes } };
  return messageAction(acted, message, world.slack.workspace);
}

export const actionRequest = (world: World, payload: Json): WireRequest => signed(world, interactionBody(payload));

/** Posts a request that Slack did not send, and runs everything that follows. */
export async function post(stage: Stage, request: WireRequest): Promise<WireResponse> {
  const answer = await stage.play(() => stage.world.network.send(request, { name: 'anybody', region: undefined }));
  await stage.pass(SETTLE_S);
  return answer;
}

/** What a user saw after an action: ephemeral answers, Slack's own error notices, and the open dialog. */
export interface Told {
  readonly ephemeral: readonly string[];
  readonly notices: readonly string[];
  readonly dialog: string;
  /** The reason with which the dialog refuses, if it does. */
  readonly refusal: string | undefined;
  readonly all: string;
}

export async function toldBy(
  stage: Stage,
  user: string,
  action: () => Promise<unknown>,
  settle_s = SETTLE_S,
): Promise<Told> {
  const { workspace } = stage.world.slack;
  const channel = stage.config.slack.channel;
  const mine = () => workspace.messages.in(channel).filter((message) => message.ephemeralFor === user);
  const before = { messages: mine().length, notices: workspace.notices.length };
  await stage.play(action);
  await stage.pass(settle_s);
  const ephemeral = mine()
    .slice(before.messages)
    .map((message) => message.text);
  const notices = workspace.notices
    .slice(before.notices)
    .filter((notice) => notice.user === user)
    .map((notice) => notice.text);
  const view = workspace.views.top(user);
  const dialog = view === undefined ? '' : JSON.stringify(view.content['blocks']);
  const refusal = view && refusalIn(view);
  return { ephemeral, notices, dialog, refusal, all: [...ephemeral, ...notices, dialog].join('\n') };
}

/** Types a command as any Slack account, also a guest's or a deactivated one. Returns what that person is told. */
export const typeCommand = (stage: Stage, user: string, line: string): Promise<Told> =>
  toldBy(stage, user, () => stage.world.client.command(user, stage.config.slack.channel, line));

/** Runs `action`, and expects the world's snapshot to be the same afterwards. */
export async function expectUnchanged<T>(stage: Stage, action: () => Promise<T>): Promise<T> {
  const before = await snapshot(stage.world);
  const result = await action();
  expect(await snapshot(stage.world)).toEqual(before);
  return result;
}

/** Counts the calls of Lambda's `Invoke`, for all functions together. */
export const invocations = (world: World): number =>
  world.calls.filter((call) => call.service === 'lambda' && call.action === 'Invoke').length;
