import type { Block } from '../../core/wording/block-kit.ts';
import { stateOf } from '../../simulator/slack/inputs.ts';
import { isObject, type Json, objectOf, objectsOf, stringOf, wordsOf } from '../../simulator/slack/json.ts';
import type { Message, View } from '../../simulator/slack/model.ts';
import { asSimulated } from '../simulated-words.ts';
import { type Html, html } from './html.ts';
import { mrkdwn, type Reader, say } from './mrkdwn.ts';

/** Slack may fold a section that is longer than this (docs/internals/simulator.md). */
const FOLDED_FROM = 700;

type Draw = (json: Json, reader: Reader, view: View | undefined) => Html;

/** Every type of block that Muster sends: a new one does not compile until it is drawn here. */
const BLOCKS: { readonly [type in Block['type']]: Draw } = {
  header: ({ text }, reader) => html`<h3>${words(text, reader)}</h3>`,
  section: ({ text, expand, accessory }, reader, view) => {
    const isFolded = view === undefined && expand !== true && wordsOf(text).length > FOLDED_FROM;
    const more = html`<button type="button" class="more" aria-expanded="false">See more</button>`;
    const body = html`<p>${words(text, reader)}</p>${isFolded && more}`;
    return isObject(accessory) ? html`<div class="row">${body}${button(accessory)}</div>` : body;
  },
  context: (block, reader) =>
    html`<p class="context">${objectsOf(block, 'elements').map((element) => html`${words(element, reader)} `)}</p>`,
  divider: () => html`<hr>`,
  actions: (block) => html`<div class="actions">${objectsOf(block, 'elements').map(button)}</div>`,
  input: (block, reader, view) => input(block, reader, view),
};

/** The placeholder text for a Slack block or element that the browser UI cannot render. */
export const UNKNOWN = 'This page cannot show';

function draw(block: Json, reader: Reader, view?: View): Html {
  const type = stringOf(block, 'type') ?? '';
  if (Object.hasOwn(BLOCKS, type)) return BLOCKS[type as Block['type']](block, reader, view);
  return html`<p class="error">${UNKNOWN} a block of the type ${type}.</p>`;
}

const plain = (value: unknown): string => asSimulated(wordsOf(value));

const words = (value: unknown, reader: Reader): Html =>
  isObject(value) && value['type'] === 'mrkdwn' ? mrkdwn(plain(value), reader) : html`${plain(value)}`;

const button = (element: Json): Html =>
  html`<button type="button" data-action="${stringOf(element, 'action_id')}" class="${stringOf(element, 'style')}">${plain(element['text'])}</button>`;

type Input = Extract<Block, { readonly type: 'input' }>['element'];
interface Field {
  readonly element: Json;
  /** Attributes that every control has: name, description and whether it is wrong. */
  readonly about: Html;
  readonly value: string;
  readonly reader: Reader;
}

const INPUTS: { readonly [type in Input['type']]: (field: Field) => Html } = {
  plain_text_input: ({ element, about, value }) => {
    const hint = wordsOf(element['placeholder']);
    return element['multiline'] === true
      ? html`<textarea rows="3" placeholder="${hint}" ${about}>${value}</textarea>`
      : html`<input type="text" autocomplete="off" placeholder="${hint}" value="${value}" ${about}>`;
  },
  datepicker: ({ about, value }) => html`<input type="date" value="${value}" ${about}>`,
  static_select: ({ element, about, value, reader }) => {
    const option = (one: Json): Html =>
      html`<option value="${one['value'] as string}"${one['value'] === value && html` selected`}>${words(one['text'], reader)}</option>`;
    // A placeholder is not sent, so that Slack's own client complains.
    const none = html`<option value="" disabled selected hidden>Choose ...</option>`;
    return html`<select ${about}>${value === '' && none}${objectsOf(element, 'options').map(option)}</select>`;
  },
  radio_buttons: ({ element, about, value, reader }) => {
    const option = (one: Json): Html =>
      html`<label><input type="radio" value="${one['value'] as string}"${one['value'] === value && html` checked`} ${about}><span>${words(one['text'], reader)}${one['description'] !== undefined && html` <small>${words(one['description'], reader)}</small>`}</span></label>`;
    return html`${objectsOf(element, 'options').map(option)}`;
  },
};

function input(block: Json, reader: Reader, view: View | undefined): Html {
  const id = stringOf(block, 'block_id') ?? '';
  const element = objectOf(block, 'element') ?? {};
  const type = stringOf(element, 'type') ?? '';
  if (!Object.hasOwn(INPUTS, type)) return html`<p class="error">${UNKNOWN} a field of the type ${type}.</p>`;
  const error = view?.errors[id];
  const { type: _, ...state } = stateOf([block], view?.draft ?? {})[id]?.[stringOf(element, 'action_id') ?? ''] ?? {};
  const [entered] = Object.values(state);
  const value = String((isObject(entered) ? entered['value'] : entered) ?? '');
  const isGroup = type === 'radio_buttons';
  const wrong = error !== undefined && html` aria-invalid="true"`;
  const about = html`name="${id}"${!isGroup && html` id="${id}"`} aria-describedby="${id}-about"${wrong}`;
  const label = html`${words(block['label'], reader)}${block['optional'] === true && html` <small>(optional)</small>`}`;
  const control = INPUTS[type as Input['type']]({ element, about, value, reader });
  return html`<div class="field" id="${id}-field">${isGroup ? html`<fieldset><legend><b>${label}</b></legend>${control}</fieldset>` : html`<label for="${id}"><b>${label}</b></label>${control}`}<p id="${id}-about">${error !== undefined && html`<span class="error">${error}</span> `}${words(block['hint'], reader)}</p></div>`;
}

const file = ({ id, title, content }: Message['files'][number]): Html =>
  html`<p><a href="/files/${id}" target="_blank">${asSimulated(title)}</a> <small>${Math.ceil(content.length / 1000)} KB</small></p>`;

/** A message as one person reads it, with its author and time. */
export function messageHtml(message: Message, reader: Reader): Html {
  const { spec, user: me } = reader;
  const author = spec.users.find(({ id }) => id === message.user);
  const name = message.fromApp ? 'Muster' : (author?.realName ?? author?.name ?? message.user);
  const zone = spec.users.find(({ id }) => id === me)?.tz ?? 'UTC';
  const time = say(Number.parseFloat(message.ts) * 1000, zone, { timeStyle: 'short' });
  const body =
    message.blocks.length > 0
      ? html`${message.blocks.map((block) => draw(block, reader))}`
      : html`<p>${mrkdwn(message.fromApp ? asSimulated(message.text) : message.text, reader)}</p>`;
  const face = html`<span class="face${message.fromApp && ' app'}" aria-hidden="true">${name.slice(0, 1).toUpperCase()}</span>`;
  const isDirect = spec.channels.find(({ id }) => id === message.channel)?.kind === 'im';
  const only =
    (isDirect || message.ephemeralFor !== undefined) && html`<small class="only">Only visible to you</small>`;
  return html`${face}<div class="by"><b>${name}</b>${message.fromApp && html`<abbr>APP</abbr>`}<time>${time}</time></div>${only}${body}${message.files.map(file)}`;
}

/** The app's Home tab, as it was last published for the reader. */
export const homeHtml = (view: View | undefined, reader: Reader): Html =>
  view === undefined
    ? html`<p class="context">Muster has not drawn this tab yet. If it stays empty, press Home again.</p>`
    : html`${objectsOf(view.content, 'blocks').map((block) => draw(block, reader, view))}`;

/** Renders a Slack dialog. `notice` is the error message to show in its footer. */
export function dialogHtml(view: View, reader: Reader, notice: string): Html {
  const { content, id } = view;
  const submit = content['submit'] !== undefined && html`<button class="primary">${plain(content['submit'])}</button>`;
  const blocks = objectsOf(content, 'blocks').map((block) => draw(block, reader, view));
  return html`<dialog open id="${id}" aria-labelledby="${id}-title" tabindex="-1"><form novalidate><h2 id="${id}-title">${plain(content['title'])}</h2><div class="body" tabindex="0">${blocks}</div><footer><p class="error" role="alert">${notice}</p><button type="button" data-close>${wordsOf(content['close']) || 'Close'}</button>${submit}</footer></form></dialog>`;
}
