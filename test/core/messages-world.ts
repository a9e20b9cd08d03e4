import { createHash } from 'node:crypto';
import type { Config } from '../../core/base/config/schema.ts';
import { known, unknown } from '../../core/base/observed.ts';
import type { StepId } from '../../core/base/step-rules.ts';
import type { Stream } from '../../core/base/streams.ts';
import { parseConfig } from '../../core/config/parse.ts';
import type { MethodChoice } from '../../core/data/database-plan.ts';
import type { EventData, LedgerEvent, LedgerRecord, NewEvent, PlanChoice } from '../../core/events/events.ts';
import type { Report } from '../../core/events/report.ts';
import { createNextEvent, serializeEvent } from '../../core/ledger/chain.ts';
import { foldOperation, type Operation } from '../../core/operation/operation.ts';
import { planPromote } from '../../core/plan/assessment/assess-plan.ts';
import { NO_FINDINGS } from '../../core/plan/assessment/watch-findings.ts';
import { evaluateHomeSamples, type HomePartVerdicts, type Probe } from '../../core/plan/placement/home.ts';
import type { Topology } from '../../core/plan/placement/topology.ts';
import { hashPlan } from '../../core/plan/plan.ts';
import { createTerms } from '../../core/plan/terms.ts';

import { abortsOf } from './fixture.ts';
import { HOMES, homeOf } from './homes.ts';

/** The text of the `muster.yaml` behind `TEAM_CONFIG`. */
const YAML = `
version: 1
slack: { team_id: T0HARBOUR, app_id: A0MUSTER, channel: C0DR }
people:
  ana: { name: Ana Souza, slack: [U0ANA], approver: true }
  bo: { name: Bo Larsen, slack: [U0BO], approver: true }
  chen: { name: Chen Wei, slack: [U0CHEN], approver: true }
  dora: { name: Dora Lind, slack: [U0DORA] }
approvals:
  promote: { people: 2 }
applications:
  shop:
    home: us-east-1
    standby: us-west-2
    database: { kind: aurora-global, globalCluster: shop-global, home: shop-east, standby: shop-west, maxLoss_s: 5 }
    services:
      - kind: ecs
        name: web
        home: { cluster: shop, service: web }
        standby: { cluster: shop-west, service: web }
        active: { min: 4, desired: 6, max: 24 }
        idle: { min: 1, desired: 1, max: 24 }
      - kind: ec2
        name: jobs
        home: { group: jobs-east }
        standby: { group: jobs-west }
        active: { min: 2, desired: 2, max: 4 }
        idle: { min: 0, desired: 0, max: 4 }
    traffic:
      strategy: record
      record: shop.example.com
      hostedZoneId: Z0123456789ABC
      ttl_s: 60
      home: { target: east.elb.example.com, zoneId: Z35SXDOTRQ7X7K }
      standby: { target: west.elb.example.com, zoneId: Z1H1FL5HABSF5 }
    verify: { healthUrl: https://shop.example.com/health, writeUrl: https://shop.example.com/write, resolvers: [1.1.1.1] }
`;

function configOf(yaml = YAML): Config {
  const parsed = parseConfig(yaml);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.failure));
  return parsed.value.config;
}

/** A team of four people, and their application `shop` with two services. */
export const TEAM_CONFIG = configOf();

/** Returns the operation as if muster.yaml had had no `verify.writeUrl`. */
export function withoutWriteUrl(operation: Operation): Operation {
  const { request } = operation;
  const { app } = request.terms;
  if (app === undefined) return operation;

  const { writeUrl: _, ...verify } = app.verify;
  return { ...operation, request: { ...request, terms: { ...request.terms, app: { ...app, verify } } } };
}

/** The id of the operation that `OperationStreams` records by default. */
export const OPERATION_ID = 'promote-shop-20261120-2314-7f3a';

const digest = (text: string): string => createHash('sha256').update(text).digest('hex');

const EAST = 'arn:aws:rds:us-east-1:111122223333:cluster:shop-east';
const WEST = 'arn:aws:rds:us-west-2:111122223333:cluster:shop-west';

const DRAWN_AT = '2026-11-20T23:14:00.000Z';

/** How the observed application differs from the default, in which home is lost and the standby is ready. */
export interface TopologyScene {
  readonly probes?: readonly Probe[];
  readonly parts?: Partial<HomePartVerdicts>;
  readonly verdict?: Topology['home']['verdict'];
  readonly lag?: { readonly lag_ms: number; readonly age_s: number } | string;
  readonly writer?: 'home' | 'standby';
  readonly status?: string;
  readonly traffic?: 'home' | 'standby' | 'mixed' | 'neither';
}

/** Builds home's health from the scene's `parts`, `probes` or `verdict`. Without any of them, home is lost. */
function homeIn({ probes, verdict, parts }: TopologyScene): Topology['home'] {
  if (parts !== undefined) return homeOf(parts, DRAWN_AT);
  if (probes === undefined && verdict !== undefined && verdict !== 'lost') return homeOf(HOMES[verdict], DRAWN_AT);
  const silent: readonly Probe[] = [
    { part: 'controlPlane', what: 'RDS in us-east-1', result: 'silent', detail: 'no answer within 3 s' },
    { part: 'frontDoor', what: 'shop.example.com', result: 'silent', detail: '' },
  ];
  return evaluateHomeSamples([DRAWN_AT, '2026-11-20T23:14:08.000Z'].map((at) => ({ at, probes: probes ?? silent })));
}

export function topologyOf(scene: TopologyScene = {}, cfg: Config = TEAM_CONFIG): Topology {
  const standby = scene.writer === 'standby';
  const services = (region: string, running: number): Topology['homeServices'] =>
    (cfg.applications['shop']?.services ?? []).map(({ name, active }) => {
      const count = Math.min(running, active.desired);
      return known({ name, region, min: 1, max: 24, desired: count, running: count, healthy: count });
    });
  return {
    application: 'shop',
    at: DRAWN_AT,
    home: homeIn(scene),
    database: known({
      globalCluster: 'shop-global',
      status: scene.status ?? 'available',
      members: [
        { clusterArn: EAST, region: 'us-east-1', isWriter: !standby, synchronization: undefined },
        { clusterArn: WEST, region: 'us-west-2', isWriter: standby, synchronization: 'connected' },
      ],
      standbyCluster: known({
        arn: WEST,
        status: 'available',
        engineVersion: '8.0',
        instances: [{ id: 'shop-west-1', status: 'available' }],
      }),
      homeVersion: unknown('home does not answer'),
      lag: typeof scene.lag === 'string' ? unknown(scene.lag) : known(scene.lag ?? { lag_ms: 5_000, age_s: 90 }),
    }),
    standbyServices: services('us-west-2', standby ? 6 : 1),
    homeServices: services('us-east-1', 6),
    traffic: known({ answer: scene.traffic ?? 'home', addresses: ['192.0.2.10'] }),
    // Home is us-east-1, where Route 53's API is.
    ...(homeIn(scene).parts.controlPlane === 'healthy' ? {} : { recordSets: unknown('no answer') }),
  };
}

export function choicesOf(scene: TopologyScene = {}, cfg: Config = TEAM_CONFIG): readonly PlanChoice[] {
  const app = cfg.applications['shop'];
  if (app === undefined) throw new Error('no shop');
  const wanted: readonly MethodChoice[] = ['proposed', 'switchover', 'failover'];
  const made = wanted.flatMap((choice): PlanChoice[] => {
    const result = planPromote('shop', app, { ...topologyOf(scene, cfg), findings: NO_FINDINGS }, choice);
    return result.ok
      ? [{ choice, plan: result.value.plan, planHash: hashPlan(result.value.plan, digest), facts: result.value.facts }]
      : [];
  });
  const [proposed] = made;
  return made.filter((c) => c === proposed || c.plan.database.method !== proposed?.plan.database.method);
}

/** The nonce of every approval round here. A confirmation must carry it. */
export const NONCE = '0b0c6f1e-7a30-4f0e-9d4e-0f9a2f6c1d10';

/** Records one operation's ledger, event by event. Its clock moves only with `pass`. */
export class OperationStreams {
  readonly id: string;
  readonly records = new Map<Stream, LedgerRecord[]>();
  #now_ms = Date.parse('2026-11-20T23:14:05.000Z');

  constructor(id = OPERATION_ID) {
    this.id = id;
  }

  get now(): string {
    return new Date(this.#now_ms).toISOString();
  }

  pass(span_s: number): this {
    this.#now_ms += span_s * 1000;
    return this;
  }

  append(stream: Stream, event: NewEvent): LedgerRecord {
    const records = this.records.get(stream) ?? [];
    const made = createNextEvent(stream, records.at(-1), event, `${stream}/${records.length + 1}`, this.now);
    const body = serializeEvent(made);
    const record = { event: made, body, mac: digest(body) };
    this.records.set(stream, [...records, record]);
    return record;
  }

  /** Appends an event to the operation's own stream. */
  op<T extends NewEvent['type']>(type: T, data: EventData[T], by = 'muster'): this {
    const event = { type, by, data } as NewEvent;
    this.append(`op#us-west-2#${this.id}`, event);
    this.#beside(event);
    return this;
  }

  vote(identity: string | null, choice: EventData['vote']['choice'], more: Partial<EventData['vote']> = {}): this {
    const round = this.operation().rounds.at(-1);
    const event: NewEvent = {
      type: 'vote',
      by: identity ?? 'stranger',
      data: {
        round: round?.round ?? 1,
        planHash: round?.planHash ?? '',
        identity,
        slackUser: identity === null ? 'U0STRANGER' : (TEAM_CONFIG.people[identity]?.slack[0] ?? 'U0OTHER'),
        choice,
        accepted: true,
        click: `${this.now}/${choice}/${identity}`,
        ...more,
      },
    };
    this.append(`vote#us-west-2#${this.id}`, event);
    this.#beside(event);
    return this;
  }

  /** Appends the event that Muster would write to the stream `abort#` along with this one, if there is any. */
  #beside(event: NewEvent): void {
    const [beside] = abortsOf([{ event, at: this.now }], []);
    if (beside !== undefined) this.append(`abort#us-west-2#${this.id}`, beside.event);
  }

  draft(scene: TopologyScene = {}, cfg: Config = TEAM_CONFIG): this {
    return this.op('operation-drafted', {
      kind: 'promote',
      application: 'shop',
      choices: choicesOf(scene, cfg),
      requester: 'ana',
      requesterSlack: 'U0ANA',
      channel: 'C0DR',
      viewId: 'V1',
      terms: createTerms(cfg, 'promote', 'shop'),
      tool: '1.0.0',
    });
  }

  request(reason = 'home is dark', choice: MethodChoice = 'proposed'): this {
    return this.op('operation-requested', { reason, choice }, 'ana');
  }

  ask(why: string | null = null): this {
    const operation = this.operation();
    const deadline = new Date(this.#now_ms + 15 * 60_000).toISOString();
    return this.op('approval-asked', {
      round: operation.rounds.length + 1,
      planHash: operation.planHash,
      deadline,
      why,
      nonce: NONCE,
    });
  }

  approve(): this {
    return this.vote('bo', 'approve').op('approval-decided', {
      round: 1,
      decision: 'approved',
      by: ['ana', 'bo'],
      votes: { seq: 0, mac: '' },
    });
  }

  start(step: StepId, region = 'us-west-2'): this {
    return this.op('step-started', { step, region });
  }

  done(step: StepId, detail: string, outcome: EventData['step-done']['outcome'] = 'done'): this {
    return this.op('step-done', { step, outcome, detail });
  }

  events(stream: Stream = `op#us-west-2#${this.id}`): readonly LedgerEvent[] {
    return (this.records.get(stream) ?? []).map((record) => record.event);
  }

  votes(): readonly LedgerEvent[] {
    return this.events(`vote#us-west-2#${this.id}`);
  }

  operation(): Operation {
    const operation = foldOperation(this.id, this.events(), this.votes(), this.events(`abort#us-west-2#${this.id}`));
    if (operation === undefined) throw new Error('nothing was drafted');
    return operation;
  }
}

/** Records a promote up to its first approval round. */
export const requestedPromote = (scene: TopologyScene = {}): OperationStreams =>
  new OperationStreams().draft(scene).pass(20).request().pass(3).ask();

/** Records an approved promote up to its call of the database's failover. */
export function runningPromote(scene: TopologyScene = {}): OperationStreams {
  return requestedPromote(scene)
    .pass(60)
    .approve()
    .pass(2)
    .start('preflight')
    .done('preflight', 'the plan is still valid')
    .start('fence', 'us-east-1')
    .pass(3)
    .done('fence', 'us-east-1 did not answer within 3 s: its tasks may wake up with it', 'unconfirmed')
    .start('promote-database')
    .op('step-acting', {
      step: 'promote-database',
      act: { kind: 'move-writer', method: 'failover', globalCluster: 'shop-global', target: 'shop-west' },
      noReturn: true,
    });
}

/** Records a whole promote that succeeds. `measured` overrides fields of its report. */
export function endedPromote(scene: TopologyScene = {}, measured: Partial<Report> = {}): OperationStreams {
  return runningPromote(scene)
    .pass(200)
    .done('promote-database', 'the writer is in us-west-2')
    .start('scale-out')
    .pass(30)
    .done('scale-out', 'web 6 of 6, jobs 2 of 2')
    .start('switch-traffic')
    .pass(70)
    .done('switch-traffic', 'shop.example.com answers 192.0.2.20 in us-west-2')
    .start('verify')
    .pass(6)
    .done('verify', '3 health checks in a row through 1.1.1.1; no write address is configured')
    .start('report')
    .op('operation-ended', {
      outcome: 'succeeded',
      why: 'shop runs in us-west-2',
      report: {
        rto_s: 372,
        outage: {
          since: '2026-11-20T23:14:00.000Z',
          until: '2026-11-20T23:20:12.000Z',
          bound: 'at-least',
          deciding_s: 25,
          approval_s: 63,
          muster_s: 284,
        },
        rpo_s: null,
        rpoHow: 'not measured',
        drift: [
          {
            resource: { kind: 'ecs', name: 'web' },
            region: 'us-west-2',
            before: { min: 1, desired: 1 },
            after: { min: 4, desired: 6 },
            now: 'differs',
          },
        ],
        noStandbySince: '2026-11-20T23:19:00.000Z',
        fence: 'us-east-1 did not answer within 3 s: its tasks may wake up with it',
        notes: ['us-east-1 may wake up with its tasks'],
        toDo: [],
        ...measured,
      },
    });
}
