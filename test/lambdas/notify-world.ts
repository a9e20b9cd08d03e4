import { vi } from 'vitest';
import { createStreamNames, type Stream } from '../../core/base/streams.ts';
import type { EventData, LedgerRecord } from '../../core/events/events.ts';
import type { GroupRequest } from '../../core/events/group-request.ts';
import { FEATURE_MESSAGE_HOOKS } from '../../lambdas/functions/message-hooks.ts';
import { publishGroup } from '../../lambdas/groups/publish.ts';
import type { Ledger } from '../../lambdas/ledger/ledger.ts';
import { redrawFindings } from '../../lambdas/report/findings/publish.ts';
import { publishOperation } from '../../lambdas/slack/notify/publish.ts';
import type { PublishDependencies, PublishedState } from '../../lambdas/slack/notify/publish-context.ts';
import type { OperationUpdate } from '../../lambdas/slack/notify/stream-updates.ts';
import { createSlack } from '../../lambdas/slack/slack.ts';
import { shownBy } from '../../sandbox/rehearsal/seen.ts';
import { sampleWorkspace } from '../../sandbox/world/workspace.ts';
import { VirtualClock } from '../../simulator/clock.ts';
import { seeded } from '../../simulator/random.ts';
import type { Message } from '../../simulator/slack/model.ts';
import { createSlack as createWorkspace } from '../../simulator/slack/workspace.ts';
import { OPERATION_ID, type OperationStreams, TEAM_CONFIG } from '../core/messages-world.ts';

/** The real drawing and the real Web API client against the simulated Slack, in virtual time. */
export class NotifyWorld {
  readonly clock: VirtualClock;
  readonly streams: OperationStreams;
  readonly simulated;
  readonly memory = new Map<string, PublishedState>();
  readonly slack = createSlack('xoxb-sandbox-muster', undefined);
  /** Run before each ledger read: what happens meanwhile. */
  meanwhile: (stream: Stream) => void = () => undefined;

  constructor(streams: OperationStreams) {
    this.streams = streams;
    this.clock = new VirtualClock(Date.parse(streams.now));
    this.simulated = createWorkspace({ clock: this.clock, random: seeded('notify'), spec: sampleWorkspace() });
    const timers = new Map<number, { cancel(): void }>();
    vi.stubGlobal('setTimeout', (fn: () => void, delay_ms = 0) => {
      timers.set(timers.size + 1, this.clock.after(delay_ms, fn));
      return timers.size;
    });
    vi.stubGlobal('clearTimeout', (id: number) => timers.get(id)?.cancel());
    vi.stubGlobal('fetch', (url: string, init: RequestInit) => this.#fetch(url, init));
  }

  readonly ledger: Ledger = {
    ...createStreamNames('us-west-2'),
    read: (stream) => this.#read(stream),
    readAll: (all) => Promise.all(all.map((stream) => this.#read(stream))),
    testSigning: async () => undefined,
    hasValidMac: async () => true,
    readNewest: async (stream, count) => (this.streams.records.get(stream) ?? []).slice(-count),
    append: async (stream, decide) => {
      const before: readonly LedgerRecord[] = this.streams.records.get(stream) ?? [];
      const wanted = await decide(before);
      const appended = wanted === undefined ? undefined : this.streams.append(stream, wanted);
      return { records: this.streams.records.get(stream) ?? [], appended };
    },
  };

  /** One invocation of an execution environment; another `memory` is another environment. */
  async draw(memory = this.memory): Promise<void> {
    await this.during(publishOperation(this.#drawing(memory), this.#news()));
  }

  /** As the reconciler asks for it, without a new event. */
  async redraw(): Promise<void> {
    await this.during(publishOperation(this.#drawing(this.memory), { id: OPERATION_ID }));
  }

  async drawGroup(group: GroupRequest): Promise<void> {
    await this.during(publishGroup(this.#drawing(this.memory), group));
  }

  /** As the stream tells of what people did with a finding. */
  async redrawFindings(): Promise<void> {
    await this.during(redrawFindings(this.#drawing(new Map()), OPERATION_ID));
  }

  /** Several environments at once. */
  async drawTwice(): Promise<unknown> {
    return this.during(Promise.all([1, 2].map(() => publishOperation(this.#drawing(new Map()), this.#news()))));
  }

  /** As the stream tells of the newest events. */
  #news(): OperationUpdate {
    const newest = (kind: 'op' | 'vote'): number =>
      (this.streams.records.get(`${kind}#us-west-2#${OPERATION_ID}`) ?? []).at(-1)?.event.seq ?? 0;
    return { id: OPERATION_ID, newestCursor: { opSeq: newest('op'), voteSeq: newest('vote') } };
  }

  #drawing(publishedCache: Map<string, PublishedState>): PublishDependencies {
    const { clock, ledger, slack } = this;
    return {
      ledger,
      slack,
      config: TEAM_CONFIG,
      getNow_ms: () => clock.now_ms(),
      sleep: (delay_ms) => clock.sleep(delay_ms),
      publishedCache,
      featureHooks: FEATURE_MESSAGE_HOOKS,
    };
  }

  async during<T>(work: Promise<T>): Promise<T> {
    let settled = false;
    const end = (): void => {
      settled = true;
    };
    work.then(end, end);
    for (let idle = 0; !settled; ) {
      const ran = await this.clock.run({ until: () => settled, limit_ms: this.clock.now_ms() + 3_600_000 });
      idle = ran === 'idle' ? idle + 1 : 0;
      if (idle > 200 || ran === 'limit') throw new Error(`the work is not done: ${ran}`);
    }
    return work;
  }

  /** Messages of the channel itself, not of threads. */
  roots(): readonly Message[] {
    return this.simulated.workspace.messages.in('C0DR').filter((message) => message.thread_ts === undefined);
  }

  replies(): readonly Message[] {
    return this.simulated.workspace.messages.in('C0DR').filter((message) => message.thread_ts !== undefined);
  }

  calls(method: string): readonly { readonly at_ms: number }[] {
    return this.simulated.workspace.calls.filter((call) => call.method === method);
  }

  view(): readonly (EventData['message-posted'] | EventData['thread-told'])[] {
    return this.streams
      .events(`view#us-west-2#${OPERATION_ID}`)
      .map((event) => event.data as EventData['message-posted'] | EventData['thread-told']);
  }

  async #read(stream: Stream): Promise<readonly LedgerRecord[]> {
    await this.clock.sleep(5);
    this.meanwhile(stream);
    return this.streams.records.get(stream) ?? [];
  }

  async #fetch(url: string, init: RequestInit): Promise<unknown> {
    const request = new Request(url, { ...init, signal: null });
    const body = new Uint8Array(await request.arrayBuffer());
    const wire = { method: request.method, url: new URL(url), headers: Object.fromEntries(request.headers), body };
    const gaveUp = new Promise<never>((_, reject) => {
      init.signal?.addEventListener('abort', () => reject(new Error('aborted')));
    });
    const caller = { name: 'muster-notify', region: 'us-west-2' };
    const answer = await Promise.race([this.simulated.handle(wire, caller), gaveUp]);
    return new Response(Buffer.from(answer.body), { status: answer.status, headers: answer.headers });
  }
}

/** The state that the operation's message shows. */
export const shownIn = (world: NotifyWorld) => world.roots().map(shownBy)[0];
