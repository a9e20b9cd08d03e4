import { expect, test } from 'vitest';
import { type LoadedDeployment, loadConfigOrExample, loadScenarioDeployment } from '../../cli/artifacts.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { OperationOutcome } from '../../core/events/events.ts';
import type { RehearsalResult } from '../../sandbox/rehearsal/result.ts';
import type { Scenario } from '../../sandbox/rehearsal/scenario.ts';
import { DRILL_SCENARIOS, FAILBACK_SCENARIOS, PROMOTE_SCENARIOS } from '../../sandbox/rehearsal/scenarios.ts';
import type { World } from '../../sandbox/world/world.ts';
import { expectCallsAllowed } from '../infra/denied-calls.ts';
import { keepNeeds, SEED } from '../infra/recorded-calls.ts';
import { rehearseOrThrow } from './rehearsed.ts';

/** How a scenario must end. */
export interface ExpectedRun {
  readonly scenario: string;
  readonly outcome: OperationOutcome;
  readonly database: 'switchover' | 'failover' | 'detach' | 'adopted' | 'none';
  /** Where the writer is at the end, or null if the application has no database. */
  readonly writer: 'home' | 'standby' | null;
  readonly traffic: 'home' | 'standby';
  /** One of Muster's own parts fails, so the run's overhead is not checked. */
  readonly ownFault?: true;
  /** Another person undoes what Muster did, so the run's overhead is not checked. */
  readonly takenAway?: true;
  /**
   * Home's APIs fail to lower its capacity. Muster keeps trying after users are served, so the run's overhead is not
   * checked.
   */
  readonly homeKeepsCapacity?: true;
  /**
   * Home takes writes beside the standby for a time, because Aurora documents no fence for this case. The run must show
   * that overlap.
   */
  readonly mayOverlap?: true;
  /** The seconds by which the overhead may exceed its bound, for example because calls to a silent API time out. */
  readonly late_s?: number;
  /** Muster calls home for the switchover. That is the only call to home that may be more than best effort. */
  readonly asksHome?: true;
}

/** A scenario that was played. */
export interface Run {
  readonly world: World;
  readonly result: RehearsalResult;
  readonly app: ApplicationConfig;
}

/**
 * Plays a listed scenario. With the default seed, it also checks that the deployed IAM policies allow Muster's calls.
 * Muster reaches AWS without HTTP here, and test/sim/rehearsals/both-ways.test.ts checks for a few scenarios that HTTP
 * gives the same run.
 */
export async function playListedScenario(name: string, seed = '1'): Promise<Run> {
  const scenario = [...PROMOTE_SCENARIOS, ...FAILBACK_SCENARIOS, ...DRILL_SCENARIOS].find((one) => one.name === name);
  if (scenario === undefined) throw new Error(`there is no scenario ${name}`);
  const run = await playScenario(scenario, seed);
  // Validated, so that test/infra/privilege.slow.test.ts need not synthesize this configuration again.
  if (seed === SEED)
    await expectCallsAllowed(keepNeeds(scenario, run.config, run.artifacts, run.world), { isValidated: true });
  return run;
}

/**
 * Plays any scenario, also one that a test has written itself, starting from the example's configuration. It does not
 * check IAM.
 */
export async function playScenario(scenario: Scenario, seed: string): Promise<Run & LoadedDeployment> {
  const loaded = await loadScenarioDeployment(await loadConfigOrExample(), scenario, 'direct');
  const app = loaded.config.applications[scenario.application];
  if (app === undefined) throw new Error(`there is no application ${scenario.application}`);
  return { ...(await rehearseOrThrow({ scenario, seed, ...loaded })), ...loaded, app };
}

/**
 * Expects the run to end as its row says, and checks what must hold in every run. The overhead may exceed its bound by
 * `late_s` more seconds.
 */
export function expectRun(row: ExpectedRun, run: Run, late_s = 0): void {
  const { result, app } = run;
  expect({
    outcome: result.outcome,
    database: databaseBy(result),
    writer: sideOf(app, result.world.writerRegion),
    traffic: sideOf(app, result.world.trafficRegion),
  }).toEqual({ outcome: row.outcome, database: row.database, writer: row.writer, traffic: row.traffic });
  expect(result.ledger.verified, 'the ledger is verified').toBe(true);
  expect(overlaps(run).length > 0, 'two writers at once').toBe(row.mayOverlap === true);
  expect(neededCallsToHome(run)).toEqual(row.asksHome === true ? ['rds:SwitchoverGlobalCluster'] : []);
  expect(run.world.slack.workspace.notices.map((notice) => notice.code)).not.toContain('operation_timeout');
  expectFenceBound(row, result);
  expectFinalMessage(row, run);
  if (row.ownFault !== true && row.takenAway !== true && row.homeKeepsCapacity !== true)
    expectSwift(result, late_s + (row.late_s ?? 0));
  // The reported bound of the loss must cover the true loss.
  if (result.rpo_s !== null && result.trueLoss_s !== null) {
    expect(result.rpo_s).toBeGreaterThanOrEqual(result.trueLoss_s);
  }
}

/**
 * Declares a test for each row, which plays its scenario and expects the row's ending. `more` adds expectations by
 * scenario, and `every` for all of them. The core of CI plays the first row.
 */
export function playRows(
  rows: readonly ExpectedRun[],
  more: Readonly<Record<string, (run: Run) => Promise<void> | void>> = {},
  every: (run: Run) => void = () => undefined,
): void {
  const judge = async (row: ExpectedRun): Promise<void> => {
    const run = await playListedScenario(row.scenario);
    expectRun(row, run);
    await more[row.scenario]?.(run);
    every(run);
  };
  const title = '$scenario: $outcome, database by $database, traffic $traffic';
  test.each(rows.slice(0, 1))(title, { tags: 'core' }, judge);
  test.each(rows.slice(1))(title, judge);
}

const METHODS = {
  SwitchoverGlobalCluster: 'switchover',
  FailoverGlobalCluster: 'failover',
  RemoveFromGlobalCluster: 'detach',
} as const;

/** Returns how the writer moved: by Muster's last accepted call, or `adopted` if another person moved it. */
function databaseBy(result: RehearsalResult): ExpectedRun['database'] {
  if (result.steps.find((step) => step.id === 'promote-database')?.outcome === 'adopted') return 'adopted';
  const accepted = result.calls.filter((call) => call.service === 'rds' && call.outcome === 'ok');
  return (
    accepted.map((call) => METHODS[call.action as keyof typeof METHODS]).findLast((by) => by !== undefined) ?? 'none'
  );
}

function sideOf(app: ApplicationConfig, region: string | null): 'home' | 'standby' | null {
  if (region === null) return null;
  return region === app.home ? 'home' : 'standby';
}

/** Lists the spans of time in which both of the application's clusters took writes. */
export function overlaps({ world, app }: Run): { from_ms: number; to_ms: number }[] {
  const { database } = app;
  if (database.kind === 'none') return [];
  const spans = world.accounts.of(app).services.rds.writableSpans();
  const of = (id: string) => spans.filter((span) => span.clusterId === id);
  return of(database.home).flatMap((home) =>
    of(database.standby).flatMap((standby) => {
      const from_ms = Math.max(home.from_ms, standby.from_ms);
      const to_ms = Math.min(home.to_ms ?? Number.POSITIVE_INFINITY, standby.to_ms ?? Number.POSITIVE_INFINITY);
      return to_ms > from_ms ? [{ from_ms, to_ms }] : [];
    }),
  );
}

/** Lists Muster's calls to home that are not best effort, whether AWS accepted them or not. */
function neededCallsToHome({ result, app }: Run): string[] {
  // Route 53's control plane is in us-east-1, also if that region is not home.
  const needed = result.calls.filter(
    (call) => call.region === app.home && !call.bestEffort && call.service !== 'route-53',
  );
  return needed.map((call) => `${call.service}:${call.action}`);
}

/**
 * Expects `fence` to end within 15 s, or within 130 s in a switchover, where workers must stop. One last poll may add 3
 * s.
 */
function expectFenceBound(row: ExpectedRun, result: RehearsalResult): void {
  const fence = result.steps.find((step) => step.id === 'fence');
  const bound_s = row.database === 'switchover' ? 130 : 15;
  if (fence?.endedAt_s != null) expect(fence.endedAt_s - fence.startedAt_s).toBeLessThan(bound_s + 3);
}

const HEADLINES = {
  succeeded: 'DONE',
  declined: 'DECLINED',
  expired: 'EXPIRED',
  refused: 'REFUSED',
  aborted: 'ABORTED',
  failed: 'FAILED',
};

/** Expects the message's `text` alone to say how the operation ended, and what people do next. */
function expectFinalMessage(row: ExpectedRun, { result }: Run): void {
  const root = result.channel.find(({ ts }) => ts === result.message);
  // A refused request has no operation, and only the requester gets a message.
  if (row.outcome === 'refused') expect(root).toBeUndefined();
  else if (row.outcome === 'succeeded')
    expect(root?.text).toMatch(/^DONE: .*(Muster knows of nothing else|Do this now|Next: )/);
  else expect(root?.text).toMatch(new RegExp(`^${HEADLINES[row.outcome]}: .*/dr [a-z]+ [a-z]+`, 's'));
}

/** Expects Muster to add at most 5 % and 5 s to the unavoidable time, plus `late_s`. */
function expectSwift({ overhead_s, lowerBound_s }: RehearsalResult, late_s: number): void {
  if (overhead_s === null || lowerBound_s === null) return;
  expect(overhead_s, `with a lower bound of ${lowerBound_s} s`).toBeLessThanOrEqual(0.05 * lowerBound_s + 5 + late_s);
}

/** Returns the desired count of each service in a region, at the run's end. */
export const getCapacity = ({ result }: Run, region: string): Readonly<Record<string, number>> =>
  Object.fromEntries(result.world.services.filter((s) => s.region === region).map((s) => [s.service, s.desired]));

/** Counts Muster's calls of an action that had this outcome. */
export const countCalls = ({ result }: Run, action: string, outcome: string): number =>
  result.calls.filter((call) => call.action === action && call.outcome === outcome).length;
