import { withLocalManual } from '../../client/local-manual.ts';
import type { WorkspaceSpec } from '../../simulator/slack/model.ts';
import { emoji } from './emoji.ts';
import { type Html, html } from './html.ts';

/** The Slack user for whom a text is rendered, and the current time. */
export interface Reader {
  readonly spec: WorkspaceSpec;
  readonly user: string;
  readonly now_ms: number;
}

/** Code, `<...>`, bold, italic, struck, `:emoji:` and the emoji that Muster writes as characters. */
const MARKUP =
  /```\n?([\s\S]*?)```|`([^`\n]+)`|<([^<>\n]+)>|(?<![\w*])\*(?=\S)([^*\n]*[^*\s])\*(?![\w*])|(?<!\w)_(?=\S)([^_\n]*[^_\s])_(?!\w)|(?<!\w)~(?=\S)([^~\n]*[^~\s])~(?!\w)|:([a-z_]+):|([⏳⏭⚠])\uFE0F?/g;

/** Renders Slack's mrkdwn as HTML. See https://docs.slack.dev/messaging/formatting-message-text */
export function mrkdwn(sent: string, reader: Reader): Html {
  // The page's reader is at this machine, often in a clone.
  const text = withLocalManual(sent);
  const parts: Html[] = [];
  let at = 0;
  for (const match of text.matchAll(MARKUP)) {
    parts.push(words(text.slice(at, match.index)), marked(match, reader));
    at = match.index + match[0].length;
  }
  return html`${[...parts, words(text.slice(at))]}`;
}

function marked(match: RegExpExecArray, reader: Reader): Html {
  const [whole, block, code, special, bold, italic, struck, named, drawn] = match;
  if (block !== undefined) return html`<pre tabindex="0">${words(block)}</pre>`;
  if (code !== undefined) return html`<code>${words(code)}</code>`;
  if (special !== undefined) return mention(special, reader);
  if (bold !== undefined) return html`<b>${mrkdwn(bold, reader)}</b>`;
  if (italic !== undefined) return html`<i>${mrkdwn(italic, reader)}</i>`;
  if (struck !== undefined) return html`<s>${mrkdwn(struck, reader)}</s>`;
  return emoji(named ?? drawn ?? '') ?? words(whole);
}

const words = (text: string): Html => html`${plain(text)}`;

const plain = (text: string): string => text.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&');

function mention(inner: string, reader: Reader): Html {
  const { spec, user: me } = reader;
  const [target = '', label] = inner.split('|');
  const id = target.slice(1);
  if (target.startsWith('@')) {
    const user = spec.users.find((one) => one.id === id);
    return html`<span class="at${id === me && ' me'}">@${user?.realName ?? user?.name ?? id}</span>`;
  }
  if (target.startsWith('#')) return at(`#${spec.channels.find((one) => one.id === id)?.name ?? label ?? id}`);
  const [, unix_s, format = ''] = /^!date\^(\d+)\^([^^]*)/.exec(target) ?? [];
  if (unix_s !== undefined) return date(Number(unix_s) * 1000, format, label ?? '', reader);
  const group = /^!subteam\^(.+)/.exec(target)?.[1];
  if (group !== undefined) return at(`@${spec.userGroups.find((one) => one.id === group)?.handle ?? label ?? group}`);
  if (target.startsWith('!')) return at(`@${id}`);
  return link(plain(target), words(label ?? target));
}

/** A link into Slack leads to its place on this page. The real Slack and AWS know nothing of the simulated world. */
function link(address: string, label: Html): Html {
  const url = URL.parse(address);
  if (url === null || !['http:', 'https:'].includes(url.protocol)) return label;

  if (/(^|\.)slack\.com$/.test(url.hostname)) {
    const [, seconds, fraction] = /^\/archives\/\w+\/p(\d+)(\d{6})$/.exec(url.pathname) ?? [];
    return html`<a href="#log" data-message="${seconds !== undefined && `${seconds}.${fraction}`}">${label}</a>`;
  }
  if (url.hostname.endsWith('.console.aws.amazon.com'))
    return html`<span class="console" title="Outside the sandbox, this opens the AWS console.">${label}</span>`;
  return html`<a href="${address}" target="_blank" rel="noreferrer">${label}</a>`;
}

const at = (name: string): Html => html`<span class="at">${name}</span>`;

const DAY_MS = 86_400_000;

/** In the reader's time zone. Slack says `today` for dates near the present, and here the world's clock decides. */
function date(at_ms: number, format: string, fallback: string, { spec, user, now_ms }: Reader): Html {
  const zone = spec.users.find((one) => one.id === user)?.tz ?? 'UTC';
  const day = (ms: number): string => say(ms, zone, { dateStyle: 'short' });
  const near = (['yesterday', 'today', 'tomorrow'] as const).find(
    (_, index) => day(now_ms + (index - 1) * DAY_MS) === day(at_ms),
  );
  const shown = format
    .replace(/\{date(_short|_long)?_pretty\}/g, (token) => near ?? token)
    .replace(/\{date_short(_pretty)?\}/g, () => say(at_ms, zone, { dateStyle: 'medium' }))
    .replace(/\{date(_long|_num)?(_pretty)?\}/g, () => say(at_ms, zone, { dateStyle: 'long' }))
    .replace(/\{time_secs\}/g, () => say(at_ms, zone, { timeStyle: 'medium' }))
    .replace(/\{time\}/g, () => say(at_ms, zone, { timeStyle: 'short' }));
  return html`<time datetime="${new Date(at_ms).toISOString()}" title="${fallback}">${shown}</time>`;
}

/** Formatters are slow to make, and a channel has thousands of dates. */
const formatters = new Map<string, Intl.DateTimeFormat>();

export function say(at_ms: number, timeZone: string, options: Intl.DateTimeFormatOptions): string {
  const key = `${timeZone} ${JSON.stringify(options)}`;
  const formatter = formatters.get(key) ?? new Intl.DateTimeFormat('en-US', { timeZone, ...options });
  formatters.set(key, formatter);
  return formatter.format(at_ms);
}
