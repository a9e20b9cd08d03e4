import { createHmac } from 'node:crypto';
import { narrate } from '../support.ts';
import { fillIn, type Message, type Modal, type Part } from './blocks.ts';
import { APP_ID, CHANNEL_ID, type Slack, TEAM_ID } from './slack.ts';

export const SIGNING_SECRET = '0123456789abcdef0123456789abcdef';
export const BOT_TOKEN = ['xoxb', '1', '2', 'madeupmadeupmadeupmadeup'].join('-');

export interface Acknowledgement {
  readonly took_ms: number;
  readonly body: { readonly response_action?: string; readonly view?: Part };
}

/** A person in Slack. Each action is a signed request to Muster's address. */
export class SlackUser {
  readonly id: string;
  readonly #slack: Slack;

  constructor(id: string, slack: Slack) {
    this.id = id;
    this.#slack = slack;
  }

  get modal(): Modal | undefined {
    return this.#slack.modals.get(this.id);
  }

  closeModal(): void {
    this.#slack.modals.delete(this.id);
  }

  type(text: string): Promise<Acknowledgement> {
    const place = { team_id: TEAM_ID, channel_id: CHANNEL_ID, user_id: this.id };
    return this.#send(`types /dr ${text}`, { ...this.#createOrigin(), ...place, command: '/dr', text });
  }

  click(message: Message, button: Part): Promise<Acknowledgement> {
    return this.#interact(`clicks ${button.action_id}`, {
      type: 'block_actions',
      channel: { id: CHANNEL_ID },
      container: { type: 'message', channel_id: CHANNEL_ID, message_ts: message.ts },
      actions: [{ ...button, block_id: 'buttons', action_ts: String(Date.now() / 1000) }],
    });
  }

  async submit(modal: Modal): Promise<void> {
    const view = { ...modal, state: fillIn(modal) };
    const { body } = await this.#interact(`submits ${modal.callback_id}`, { type: 'view_submission', view });
    if (body.response_action === 'update') this.#slack.modals.set(this.id, { ...body.view, id: modal.id });
    if (body.response_action === undefined) this.closeModal();
  }

  #createOrigin(): Readonly<Record<string, string>> {
    const trigger_id = this.#slack.createTrigger(this.id);
    return {
      trigger_id,
      api_app_id: APP_ID,
      response_url: `https://hooks.slack.com/actions/${TEAM_ID}/1/${trigger_id}`,
    };
  }

  #interact(what: string, payload: object): Promise<Acknowledgement> {
    const sender = { team: { id: TEAM_ID }, user: { id: this.id, team_id: TEAM_ID } };
    return this.#send(what, { payload: JSON.stringify({ ...this.#createOrigin(), ...sender, ...payload }) });
  }

  async #send(what: string, form: Readonly<Record<string, string>>): Promise<Acknowledgement> {
    const [body, began_ms] = [String(new URLSearchParams(form)), Date.now()];
    const timestamp = String(Math.floor(began_ms / 1000));
    const signature = createHmac('sha256', SIGNING_SECRET).update(`v0:${timestamp}:${body}`).digest('hex');
    const headers = {
      'content-type': 'application/x-www-form-urlencoded',
      'x-slack-request-timestamp': timestamp,
      'x-slack-signature': `v0=${signature}`,
    };
    const answer = await fetch(this.#slack.requestUrl, { method: 'POST', headers, body });
    const [text, took_ms] = [await answer.text(), Date.now() - began_ms];
    narrate(`${this.id} ${what}: ${answer.status} after ${took_ms} ms ${text.slice(0, 200)}`.trim());
    return { took_ms, body: text.startsWith('{') ? JSON.parse(text) : {} };
  }
}
