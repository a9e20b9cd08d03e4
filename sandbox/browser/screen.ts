import type { Message } from '../../simulator/slack/model.ts';
import { shownBy } from '../rehearsal/seen.ts';
import type { World } from '../world/world.ts';
import { dialogHtml, homeHtml, messageHtml } from './blocks.ts';
import { type Html, html } from './html.ts';
import type { MessageUpdate, Update } from './messages.ts';
import type { Reader } from './mrkdwn.ts';
import type { Player } from './people.ts';
import type { Play } from './play.ts';

/** The state of one browser window, which shows the simulation as one person sees it. */
export class Screen {
  readonly person: Player;
  /** A notice for the person. It appears in the open dialog, or else below the channel. */
  notice = '';
  readonly #play: Play;
  readonly #changed = new Map<string, Message>();
  readonly #sent = new Map<string, string>();
  readonly #stop: () => void;
  #isWhole = true;

  constructor(play: Play, person: Player) {
    this.#play = play;
    this.person = person;
    const { workspace } = play.world.slack;
    for (const message of workspace.visibleTo(person.account)) this.#changed.set(message.ts, message);
    for (const notice of workspace.notices) this.#notice(notice);
    this.#stop = workspace.onChange((change) => {
      if (change.kind === 'notice') {
        this.#notice(change.notice);
        if (change.notice.user === person.account && workspace.views.top(person.account) !== undefined)
          this.notice = change.notice.text;
      }
      if (change.kind !== 'message') return;
      const { ts, channel, ephemeralFor = person.account } = change.message;
      const isIn = workspace.channel(channel)?.members.includes(person.account);
      if (isIn && ephemeralFor === person.account) this.#changed.set(ts, change.message);
    });
  }

  close(): void {
    this.#stop();
  }

  /** Returns the changes since the last call, or undefined if there are none. The first call returns everything. */
  next(parts: (reader: Reader) => Readonly<Record<string, Html>>): Update | undefined {
    const { world } = this.#play;
    const { spec, views } = world.slack.workspace;
    const reader = { spec, user: this.person.account, now_ms: world.clock.now_ms() };
    const view = views.top(this.person.account);
    const dialog = view === undefined ? html`` : dialogHtml(view, reader, this.notice);
    const changed = Object.entries({
      ...parts(reader),
      home: homeHtml(views.home(this.person.account), reader),
      dialog,
      notice: html`${view === undefined && this.notice}`,
    }).filter(([id, { text }]) => this.#sent.get(id) !== text);
    for (const [id, { text }] of changed) this.#sent.set(id, text);
    const news = [...this.#changed.values()].sort((a, b) => a.ts.localeCompare(b.ts));
    this.#changed.clear();
    const messages = news.map((message) => drawn(message, reader, world));
    if (!this.#isWhole && changed.length === 0 && messages.length === 0) return undefined;
    const update = {
      ...(this.#isWhole ? { isWhole: true as const } : {}),
      messages,
      parts: Object.fromEntries(changed.map(([id, { text }]) => [id, text])),
    };
    this.#isWhole = false;
    return update;
  }

  /** Shows a notice from Slack itself as an ephemeral message in the channel, if it is for this person. */
  #notice({ user, at_ms, text }: { readonly user: string; readonly at_ms: number; readonly text: string }): void {
    if (user !== this.person.account) return;
    const ts = `${(at_ms / 1000).toFixed(6)}-slackbot`;
    const base = { channel: '', user: 'Slackbot', fromApp: false, broadcast: false, deleted: false };
    this.#changed.set(ts, { ...base, ts, text, ephemeralFor: user, blocks: [], files: [], revisions: [] });
  }
}

/** Returns whether this is the first reply that the channel shows after its thread's operation has ended. */
function isClosing({ channel, ts, thread_ts, broadcast }: Message, world: World): boolean {
  if (!broadcast || thread_ts === undefined) return false;

  const { messages } = world.slack.workspace;
  const root = messages.find(channel, thread_ts);
  const id = root && shownBy(root)?.operation;
  const endedAt = id === undefined ? undefined : world.operation(id)?.ended?.at;
  if (endedAt === undefined) return false;

  const isAfterEnd = (reply: Message): boolean => Number(reply.ts) * 1000 >= Date.parse(endedAt);
  return messages.in(channel).find((one) => one.thread_ts === thread_ts && one.broadcast && isAfterEnd(one))?.ts === ts;
}

function drawn(message: Message, reader: Reader, world: World): MessageUpdate {
  const { ts, thread_ts: thread, deleted, broadcast } = message;
  return {
    ts,
    ...(thread === undefined ? {} : { thread }),
    ...(broadcast ? { isLoud: true } : {}),
    ...(isClosing(message, world) ? { isClosing: true } : {}),
    ...(deleted ? {} : { html: messageHtml(message, reader).text }),
  };
}
