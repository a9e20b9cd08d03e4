import type { Scheduler } from 'fast-check';
import type { Config } from '../../../../core/base/config/schema.ts';
import type { Stream } from '../../../../core/base/streams.ts';
import type { LedgerRecord, VoteChoice } from '../../../../core/events/events.ts';
import type { StepResult } from '../../../../core/runner/protocol.ts';
import { PAGE_FORMATTERS } from '../../../../core/slack/messages/page.ts';
import { loadOperation } from '../../../../lambdas/ledger/ledger.ts';
import type { PagingDependencies } from '../../../../lambdas/runner/paging.ts';
import { runStep } from '../../../../lambdas/runner/run.ts';
import { finishStep, requireOperation } from '../../../../lambdas/runner/step-events.ts';
import type { IncomingVote } from '../../../../lambdas/slack/approve/incoming.ts';
import { recordVote } from '../../../../lambdas/slack/approve/vote.ts';
import { createSlack } from '../../../../lambdas/slack/slack.ts';
import { close } from '../../../../lambdas/steps/close/step.ts';
import { preflight } from '../../../../lambdas/steps/preflight/step.ts';
import { readApproval } from '../../../../lambdas/steps/read-approval/step.ts';
import { report } from '../../../../lambdas/steps/report/step.ts';
import { requestApproval } from '../../../../lambdas/steps/request-approval/step.ts';
import { listRequestEvents, OPERATION_ID, START_TIME } from '../../../core/fixture.ts';
import { createMemoryLedger, ENVIRONMENT, type MemoryLedger } from '../../memory-ledger.ts';
import { type Answer, Aws, type Called } from './aws.ts';
import type { Beginning } from './ways.ts';

/** Slack's accounts. Ana has two. Eve's belongs to no person until a deployment adds it. */
export const ACCOUNTS = ['U0ANA', 'U0ANA2', 'U0BO', 'U0CHEN', 'U0DEE', 'U0EVE'] as const;
export type Account = (typeof ACCOUNTS)[number];

/** What a person does: a press with what it carries, or a typed word. */
export interface Press {
  readonly account: Account;
  readonly choice: VoteChoice;
  /** Of Muster's own confirmation; `stale`: of the round before. */
  readonly nonce: 'right' | 'stale' | 'none';
  /** The round that the button belongs to. */
  readonly round: 'current' | 'first';
}

export type Command =
  | ({ readonly do: 'press' } & Press)
  /** Slack or Lambda delivers a press once more: the same click. */
  | { readonly do: 'again'; readonly which: number }
  /** The state machine calls the function whose turn it is. */
  | { readonly do: 'machine' }
  | { readonly do: 'pass'; readonly seconds: number }
  | { readonly do: 'aws'; readonly answers: Answer }
  /** What the step sees makes another plan. */
  | { readonly do: 'replan' }
  | Deploy;

type Deploy =
  /** An approver is taken out or put in. */
  | { readonly do: 'approver'; readonly person: 'ana' | 'bo' | 'chen' | 'dee'; readonly is: boolean }
  /** An account without a person becomes Bo's, or stops being his. */
  | { readonly do: 'account'; readonly isBos: boolean }
  /** So many must approve. */
  | { readonly do: 'needed'; readonly people: number }
  /** Users are to be led elsewhere. */
  | { readonly do: 'target'; readonly target: string };

/** One of those that run at the same time; it dies at a point of its own, if told. */
export interface Actor {
  readonly command: Command;
  readonly diesAt: number | undefined;
}

/** What happened, in one order for all. */
export type Happened =
  | {
      readonly what: 'written';
      readonly record: LedgerRecord;
      readonly now: string;
      /** In force since those who run now began: who writes judged by one of them. */
      readonly configs: readonly Config[];
    }
  | Called
  | {
      readonly what: 'pressed';
      readonly press: Press;
      readonly click: string;
      readonly now: string;
    }
  | { readonly what: 'answered'; readonly click: string; readonly refusal: string | undefined };

class Died extends Error {}

/** Never called here. */
const SLACK = createSlack('', undefined);

type Incoming = IncomingVote & { readonly operation: string };

/** The real functions on one ledger, whose every read and append is a point at which others may come first. */
export class RulesWorld {
  readonly history: Happened[] = [];
  /** What the functions hold: a deploy changes it in place. */
  readonly config: Config;
  readonly aws: Aws;
  now_ms = Date.parse(START_TIME);
  /** As it was since those who run now began, the newest last. */
  #inForce: readonly Config[];
  readonly #setClock: (now_ms: number) => void;
  readonly #streams = new Map<Stream, readonly LedgerRecord[]>();
  readonly #clicks: (readonly [Incoming, Press])[] = [];
  #nonces = 0;
  readonly #from: Beginning;

  constructor(config: Config, from: Beginning, requester: string, setClock: (now_ms: number) => void) {
    this.config = config;
    this.#inForce = [from.config];
    this.#from = from;
    this.#setClock = setClock;
    this.pass(0);
    this.aws = new Aws(
      from,
      () => this.now,
      (called) => this.history.push(called),
    );
    const ledger = this.#ledger();
    for (const { event } of listRequestEvents(from.plan, from.facts, requester, from.terms).slice(0, 2)) {
      ledger.put(ledger.op(OPERATION_ID), event);
    }
    for (const step of ['verify', 'report'] as const) {
      ledger.put(ledger.op(OPERATION_ID), { type: 'step-started', by: 'x', data: { step, region: from.plan.to } });
    }
    ledger.put(ledger.op(OPERATION_ID), {
      type: 'step-done',
      by: 'step:verify',
      data: { step: 'verify', outcome: 'done', detail: 'seen' },
    });
  }

  get now(): string {
    return new Date(this.now_ms).toISOString();
  }

  pass(seconds: number): void {
    this.now_ms += seconds * 1000;
    this.#setClock(this.now_ms);
  }

  /** All of them at once, in an order that the scheduler draws. */
  async together(actors: readonly Actor[], scheduler: Scheduler): Promise<void> {
    this.#inForce = this.#inForce.slice(-1);
    const machine = actors.find(({ command }) => command.do === 'machine');
    const all = actors.map(async (actor) => {
      const { command, diesAt } = actor;
      let points = 0;
      const ledger = this.#ledger(async (isAfterWrite) => {
        points += 1;
        if (!isAfterWrite) await scheduler.schedule(Promise.resolve());
        if (points === diesAt) throw new Died();
      });
      await this.#carryOut(command, ledger, actor === machine).catch((error: unknown) => {
        if (!(error instanceof Died)) throw error;
      });
    });
    await scheduler.waitFor(Promise.all(all));
  }

  #ledger(point?: (isAfterWrite: boolean) => Promise<void>): MemoryLedger {
    return createMemoryLedger({
      now: () => this.now,
      streams: this.#streams,
      at: async (where, record) => {
        if (record !== undefined) {
          // No append takes less: nothing is written twice at the same instant of a stream.
          this.pass(0.001);
          this.history.push({ what: 'written', record, now: this.now, configs: this.#inForce });
        }
        await point?.(where === 'appended');
      },
    });
  }

  async #carryOut(command: Command, ledger: MemoryLedger, isHeard: boolean): Promise<void> {
    switch (command.do) {
      case 'press':
        return this.#press(command, ledger);
      case 'again': {
        const known = this.#clicks[command.which % Math.max(1, this.#clicks.length)];
        return known === undefined ? undefined : this.#deliver(...known, ledger);
      }
      case 'machine':
        return this.#machine(ledger, isHeard);
      case 'pass':
        return this.pass(command.seconds);
      case 'aws':
        this.aws.answers = command.answers;
        return;
      case 'replan':
        this.aws.replans += 1;
        return;
      default:
        this.#deploy(command);
        this.#inForce = [...this.#inForce, structuredClone(this.config)];
    }
  }

  #deploy(command: Deploy): void {
    const { people, approvals, applications } = this.config;
    switch (command.do) {
      case 'approver':
        Object.assign(people[command.person] ?? {}, { approver: command.is });
        return;
      case 'account':
        Object.assign(people['bo'] ?? {}, { slack: command.isBos ? ['U0BO', 'U0EVE'] : ['U0BO'] });
        return;
      case 'needed':
        Object.assign(approvals, { promote: { ...approvals.promote, people: command.people } });
        return;
      case 'target': {
        const { home, standby } = applications['shop']?.traffic ?? {};
        for (const side of [home, standby]) Object.assign(side ?? {}, { target: command.target });
      }
    }
  }

  async #press(press: Press, ledger: MemoryLedger): Promise<void> {
    const operation = await loadOperation(this.#ledger(), OPERATION_ID);
    const rounds = operation?.rounds ?? [];
    const round = press.round === 'first' ? rounds[0] : rounds.at(-1);
    const isDecision = press.choice === 'retry' || press.choice === 'skip';
    // A failback's preflight pauses too, if its time runs out.
    const isPreflightRetried = press.choice === 'retry' && operation?.steps.get('preflight')?.status === 'paused';
    const step = isPreflightRetried ? ('preflight' as const) : this.aws.mover;
    const pause = operation?.steps.get(step)?.pause?.nonce;
    const right = isDecision ? pause : round?.nonce;
    // What a dialog carries that was opened earlier: for another round, or for another pause.
    const stale = isDecision ? round?.nonce : (rounds.at(-2)?.nonce ?? 'n-0');
    const nonce = { right, stale, none: undefined }[press.nonce];
    const incoming = {
      operation: OPERATION_ID,
      slackUser: press.account,
      choice: press.choice,
      round: round?.round ?? 0,
      nonce,
      step: isDecision ? step : undefined,
      reason: 'because',
      typedConfirmation: this.#from.plan.to,
      click: `click-${this.#clicks.length + 1}`,
    };
    this.#clicks.push([incoming, press]);
    await this.#deliver(incoming, press, ledger);
  }

  async #deliver(incoming: Incoming, press: Press, ledger: MemoryLedger): Promise<void> {
    const { now, config } = this;
    this.history.push({ what: 'pressed', press, click: incoming.click, now });
    const context = { config, environment: ENVIRONMENT, ledger, slack: SLACK };
    const refusal = await recordVote(context, incoming, async () => undefined);
    this.history.push({ what: 'answered', click: incoming.click, refusal: refusal?.code });
  }

  /**
   * As the state machine calls them: people are asked, then the step runs until it is done or stops, then the end. A function
   * that was given up and still runs is not heard any more: what it answers leads nowhere.
   */
  async #machine(ledger: MemoryLedger, isHeard: boolean): Promise<void> {
    const world: PagingDependencies = {
      config: this.config,
      environment: ENVIRONMENT,
      ledger,
      getNow_ms: () => this.now_ms,
      pageFormatter: PAGE_FORMATTERS,
      createNonce: () => {
        this.#nonces += 1;
        return `n-${this.#nonces}`;
      },
    };
    const operation = await loadOperation(ledger, OPERATION_ID);
    if (operation === undefined || operation.ended !== undefined) return;
    if (operation.rounds.length === 0) {
      await requestApproval({ operation: OPERATION_ID, step: 'request-approval', token: 'token' }, world);
      return;
    }
    const isBegun = operation.steps.has(this.aws.mover);
    const asked = isBegun
      ? 'done'
      : (await readApproval({ operation: OPERATION_ID, step: 'read-approval' }, world)).status;
    const ready = asked === 'done' && !isBegun && this.#from.way === 'failback' ? await this.#ready(world) : asked;
    if (ready === 'again' || ready === 'ask') return;
    const moved = ready === 'stop' ? 'stop' : await this.aws.move(world);
    if (moved === 'again' || !isHeard) return;
    const ended = moved === 'done' ? (await report({ operation: OPERATION_ID, step: 'report' }, world)).status : 'stop';
    if (ended === 'stop') await close({ operation: OPERATION_ID, step: 'close' }, world);
  }

  /** Home has its capacity, and from here on users notice: the real step asks people once more. */
  async #ready(world: PagingDependencies): Promise<StepResult['status']> {
    const operation = await requireOperation(world, OPERATION_ID);
    if (!operation.steps.has('scale-out')) await finishStep(world, operation, 'scale-out', 'done', 'home is ready');
    return (await runStep(preflight, { operation: OPERATION_ID, step: 'preflight' }, world)).status;
  }
}
