import { expect } from 'vitest';
import { isJsonBody } from '../../../core/slack/events.ts';
import { createOperationId } from '../../../lambdas/ledger/operation-id.ts';
import { encodeCommandForm, encodeSubmissionForm } from '../../../lambdas/slack/encode-requests.ts';
import { eventBody } from '../../../simulator/slack/events.ts';
import { fieldsOf } from '../../../simulator/slack/inputs.ts';
import { objectsOf } from '../../../simulator/slack/json.ts';
import { interactionBody } from '../../../simulator/slack/payloads.ts';
import { signed } from '../requests.ts';
import type { Story } from '../stories/story.ts';

export interface Dialog {
  readonly callbackId: string;
  readonly ids: Readonly<Record<string, unknown>>;
  readonly values: Readonly<Record<string, string>>;
}

/** Returns all that Slack would send for this person's open dialog, correctly filled in. */
export function readOpenDialog({ world }: Story, account: string): Dialog {
  const { content } = world.slack.workspace.views.top(account) ?? expect.unreachable(`${account} has no dialog`);
  const values = fieldsOf(objectsOf(content, 'blocks')).flatMap(({ blockId, label }) => {
    if (blockId === 'reason') return [[blockId, 'a test']];
    return ['region', 'cluster'].includes(blockId) ? [[blockId, /[\w-]+$/.exec(label)?.[0]]] : [];
  });
  const ids = JSON.parse(String(content['private_metadata']));
  return { callbackId: String(content['callback_id']), ids, values: Object.fromEntries(values) };
}

/** Has the simulated app's signing secret, and sends requests that the simulated Slack has never seen. */
export class Forger {
  readonly answers: string[] = [];
  readonly #story: Story;
  #count = 0;

  constructor(story: Story) {
    this.#story = story;
  }

  #createId(): string {
    this.#count += 1;
    return `VFORGED${this.#count}`;
  }

  #toSender(user: string) {
    const { team_id: team, app_id: appId } = this.#story.world.config.slack;
    return { user, team, appId };
  }

  async #post(body: string): Promise<string> {
    const { world } = this.#story;
    const request = signed(world, body);
    const headers = { ...request.headers, ...(isJsonBody(body) && { 'content-type': 'application/json' }) };
    const answer = await world.network.send({ ...request, headers }, { name: 'anybody', region: undefined });
    const text = new TextDecoder().decode(answer.body);
    // A request that the receiver cannot read would prove nothing.
    expect([400, 401, 403], text).not.toContain(answer.status);
    this.answers.push(text);
    return text;
  }

  submit(user: string, { callbackId, ids, values }: Dialog, viewId = this.#createId()): Promise<string> {
    const fields = { viewId, callbackId, metadata: JSON.stringify(ids), values };
    return this.#post(encodeSubmissionForm(fields, this.#toSender(user)));
  }

  /** Submits the picker of applications, which makes a draft without any dialog. Returns the id that it would have. */
  async pick(user: string, line: string, viewId = this.#createId()): Promise<string> {
    const [kind = '', ...words] = line.split(' ');
    const id = createOperationId(`${kind}-${words[0]}`, Math.floor(this.#story.now_ms() / 1000), viewId);
    const picker = { callbackId: 'picker', ids: { typed: kind }, values: { application: words.join(' ') } };
    await this.submit(user, picker, viewId);
    await this.#story.wait(0.25);
    return id;
  }

  async type(user: string, text: string): Promise<void> {
    const { channel } = this.#story.world.config.slack;
    await this.#post(encodeCommandForm({ text, channel, triggerId: this.#createId() }, this.#toSender(user)));
    await this.#story.wait(0.1);
  }

  async click(user: string, action_id: string, ids: Dialog['ids']): Promise<void> {
    const { team, appId } = this.#toSender(user);
    const actions = [{ type: 'button', action_id, value: JSON.stringify(ids), action_ts: this.#createId() }];
    const sender = { user: { id: user, team_id: team }, team: { id: team }, api_app_id: appId };
    await this.#post(interactionBody({ type: 'block_actions', ...sender, trigger_id: this.#createId(), actions }));
    await this.#story.wait(0.05);
  }

  /** Sends a direct message that names Muster's channel, so that any reply appears there. */
  async sendMessage(user: string, text: string): Promise<void> {
    const { config, slack } = this.#story.world;
    const ts = slack.workspace.messages.nextTs();
    const event = { type: 'message', channel_type: 'im', user, channel: config.slack.channel, text, ts, event_ts: ts };
    await this.#post(eventBody(event, slack.workspace));
    await this.#story.wait(0.2);
  }
}
