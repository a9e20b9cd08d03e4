import { randomUUID } from 'node:crypto';
import { onTestFinished, vi } from 'vitest';
import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import { type EventData, type NewEvent, toEvents } from '../../core/events/events.ts';
import type { GroupRequest } from '../../core/events/group-request.ts';
import type { GroupView } from '../../core/groups/view.ts';
import { foldOperation, type Operation } from '../../core/operation/operation.ts';
import { hashPlan, type Plan, type PlanFacts } from '../../core/plan/plan.ts';
import { createTerms } from '../../core/plan/terms.ts';
import { buildTestConfig, getShop, HOME, hashText, STANDBY, START_TIME } from '../core/fixture.ts';
import { buildFailbackPlanAndFacts } from '../core/way-home.ts';
import { createMemoryLedger, ENVIRONMENT } from './memory-ledger.ts';

const FAILBACK = buildFailbackPlanAndFacts();
const EXAMPLE = buildTestConfig();
const SHOP = getShop(EXAMPLE);
const toApprover = (id: string) => [id, { name: id, slack: [`U0${id.toUpperCase()}`], approver: true }];
const TEAM = { ...EXAMPLE, people: Object.fromEntries(['ana', 'bo', 'chen', 'eli', 'fay'].map(toApprover)) };

export const toId = (name: string): string => `failback-${name}-20261120-2314-7f3a`;
export const WAVE_ID = toId('all');

/** `wiki` has approvers of its own. */
const TWO_TEAMS = {
  shop: { approvers: ['ana', 'bo', 'chen'] },
  blog: { approvers: ['ana', 'bo', 'chen'] },
  wiki: { approvers: ['chen', 'eli', 'fay'] },
};

/** How a draft or a round differs from an ordinary failback. */
export interface PlanChange {
  readonly plan?: Partial<Plan>;
  readonly database?: object;
  readonly facts?: Partial<PlanFacts>;
}

const STALE = { arn: `arn:aws:rds:${HOME}:111122223333:cluster:shop-use1`, id: 'cluster-1' };
/** The plans that people approve for one application at a time. */
export const OWN_PLANS = {
  'a rebuild': { database: { rebuild: { stale: null } } },
  'a deletion': { database: { rebuild: { stale: STALE, deletion: { snapshot: 'shop-stale' } } } },
  'a keep': { database: { choice: { kept: 'shop-use1', givenUp: 'shop-usw2' } } },
  'a forced move': { plan: { forced: true } },
} satisfies Record<string, PlanChange>;

/** The ledger of the group `all`, whose first wave fails back. `Date` stands still, except in `pass`. */
export class WaveWorld {
  readonly ledger = createMemoryLedger({ now: () => new Date().toISOString() });
  readonly names: readonly string[];
  readonly config: Config;
  readonly group: GroupRequest;

  constructor(
    apps: Record<string, Partial<ApplicationConfig>> = { shop: {}, blog: {}, wiki: {} },
    team: Pick<Config, 'people' | 'slack'> = TEAM,
  ) {
    vi.useFakeTimers({ toFake: ['Date'], now: Date.parse(START_TIME) });
    onTestFinished(() => void vi.useRealTimers());

    this.names = Object.keys(apps);
    this.config = {
      ...EXAMPLE,
      people: team.people,
      slack: team.slack,
      applications: Object.fromEntries(this.names.map((name) => [name, { ...SHOP, ...apps[name] }])),
      groups: { all: [[...this.names]] },
    };
    const members = this.names.map((application) => ({ application, wave: 1, operation: toId(application) }));
    this.group = { id: WAVE_ID, name: 'all', members, leftOut: [] };
  }

  get context() {
    const { config, ledger } = this;
    const readAccount = async (id: string) => ({ ok: true, value: { id, teamIds: [config.slack.team_id] } });
    return { config, ledger, environment: ENVIRONMENT, slack: { readAccount } as never };
  }

  get members(): readonly Operation[] {
    return this.names.map((name) => this.get(name));
  }

  get view(): GroupView {
    return { group: this.group, members: this.members, config: this.config, now: new Date().toISOString() };
  }

  get(name: string): Operation {
    const [{ ledger }, id] = [this, toId(name)];
    const [events = [], votes = [], aborts = []] = [ledger.op(id), ledger.vote(id), ledger.abort(id)].map((stream) =>
      toEvents(ledger.streams.get(stream) ?? []),
    );
    const operation = foldOperation(id, events, votes, aborts);
    if (operation === undefined) throw new Error(`${name} has no draft`);
    return operation;
  }

  pass(span_s: number): this {
    vi.setSystemTime(Date.now() + span_s * 1000);
    return this;
  }

  put<Type extends NewEvent['type']>(name: string, type: Type, data: EventData[Type], by = 'muster'): this {
    this.ledger.put(this.ledger.op(toId(name)), { type, by, data } as NewEvent);
    return this;
  }

  draft(name: string, change: PlanChange = {}): this {
    return this.put(name, 'operation-drafted', {
      kind: 'failback',
      application: name,
      choices: [{ choice: 'proposed', ...buildPlan(name, change) }],
      requester: 'ana',
      requesterSlack: 'U0ANA',
      channel: this.config.slack.channel,
      viewId: 'V1',
      terms: createTerms(this.config, 'failback', name),
      tool: '1.0.0',
    });
  }

  /** Ana requests the wave, and each member asks for the approval to prepare. */
  request(): this {
    for (const name of this.names) {
      const data = { operation: toId(name), by: 'ana' };
      this.ledger.put(this.ledger.app(name), { type: 'operation-started', by: 'ana', data });
      this.draft(name)
        .put(name, 'operation-requested', { reason: 'home is back', choice: 'proposed', group: this.group }, 'ana')
        .ask(name, 'request-approval');
    }
    return this;
  }

  ask(name: string, step: string, change: PlanChange = {}, isRenewal?: true): this {
    const round = this.get(name).rounds.length + 1;
    const deadline = new Date(Date.now() + 15 * 60_000).toISOString();
    const why = { preflight: `${HOME} is ready`, 'read-approval': 'the earlier request expired' }[step] ?? null;
    const data = { round, deadline, why, nonce: randomUUID(), ...buildPlan(name, change) };
    return this.put(name, 'approval-asked', { ...data, ...(isRenewal && { isRenewal }) }, `step:${step}`);
  }

  decide(name: string, decision: 'approved' | 'declined' | 'expired'): this {
    const round = this.get(name).rounds.length;
    return this.put(name, 'approval-decided', { round, decision, by: [], votes: { seq: 0, mac: '' } });
  }

  /** These members have the approval to prepare. */
  prepare(...names: readonly string[]): this {
    for (const name of names) this.decide(name, 'approved').observeUsers(name, 'all');
    return this.pass(1);
  }

  observeUsers(name: string, canWrite: 'all' | 'none'): this {
    const regions = canWrite === 'all' ? [STANDBY] : [];
    const at = new Date().toISOString();
    return this.put(name, 'users-observed', { at, canWrite, regions, routedTo: [STANDBY], writer: STANDBY });
  }

  note(name: string, note: EventData['step-noted']['note']): this {
    return this.#startPreflight(name).put(name, 'step-noted', { step: 'preflight', note });
  }

  askToMove(name: string, change: PlanChange = {}): this {
    return this.#startPreflight(name).ask(name, 'preflight', change);
  }

  /** The member's open request expires, and is repeated. */
  repeat(name: string, change: PlanChange = {}): this {
    return this.decide(name, 'expired').ask(name, 'read-approval', change);
  }

  /** Returns the votes of each round of each member: `shop 1: bo approve`. */
  listVotes(): readonly string[] {
    return this.members.flatMap(({ application, rounds }) =>
      rounds.flatMap(({ round, votes }) =>
        votes.map((vote) => `${application} ${round}: ${vote.identity} ${vote.choice}`),
      ),
    );
  }

  #startPreflight(name: string): this {
    return this.get(name).steps.has('preflight')
      ? this
      : this.put(name, 'step-started', { step: 'preflight', region: HOME });
  }
}

function buildPlan(application: string, change: PlanChange) {
  const database = { ...FAILBACK.plan.database, ...change.database };
  const plan = { ...FAILBACK.plan, application, database, ...change.plan } as Plan;
  return { plan, planHash: hashPlan(plan, hashText), facts: { ...FAILBACK.facts, ...change.facts } };
}

/** `shop` and `blog` ask to move, while the other team has not yet approved the preparation of `wiki`. */
export const splitStages = (): WaveWorld =>
  new WaveWorld(TWO_TEAMS).request().prepare('shop', 'blog').pass(200).askToMove('shop').askToMove('blog');

/** All members are prepared, and none has asked to move. */
export function prepareWave(apps?: Record<string, Partial<ApplicationConfig>>): WaveWorld {
  const wave = new WaveWorld(apps).request();
  return wave.prepare(...wave.names).pass(200);
}
