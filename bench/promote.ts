import { loadConfigOrExample, loadScenarioDeployment } from '../cli/artifacts.ts';
import type { Config } from '../core/base/config/schema.ts';
import { firstServedWrite } from '../sandbox/application/user.ts';
import { rehearse } from '../sandbox/rehearsal/rehearse.ts';
import type { RehearsalResult } from '../sandbox/rehearsal/result.ts';
import type { Scenario } from '../sandbox/rehearsal/scenario.ts';
import { changeShop } from '../sandbox/rehearsal/scenarios/aws.ts';
import { homeRegionLost } from '../sandbox/rehearsal/scenarios/basic.ts';
import { trafficTravelsEarly } from '../sandbox/rehearsal/scenarios/early.ts';
import { pageWhileMoving } from '../sandbox/rehearsal/scenarios/routing.ts';
import type { RunningApplication } from '../sandbox/world/applications.ts';
import type { World } from '../sandbox/world/world.ts';
import { PLAIN, runScript, type ScriptStyle, TUNED } from './promote-script.ts';
import { quartiles } from './quartiles.ts';

/** A scenario's name is part of its seed, so all variants have the same draws. */
const asLostHome = (setUp: Scenario): Scenario => ({ ...setUp, ...homeRegionLost });

/** Removes the example's `restartTasks: false`, so that the default's cost is measured. */
const withDefaultRestart = (config: Config): Config =>
  changeShop(config, (shop) => ({ ...shop, restartTasks: undefined }));

/** How the example's tasks reach the writer, and whether the standby shows a page. */
const VARIANTS = {
  global: homeRegionLost,
  'global-page': asLostHome(pageWhileMoving),
  cluster: asLostHome(trafficTravelsEarly),
} as const;
type Variant = keyof typeof VARIANTS;

/** One seed of one variant. The three times are from the approval to the first write that a user gets served. */
export interface PromoteRow extends Pick<RehearsalResult, 'seed' | 'outcome' | 'overhead_s' | 'lowerBound_s'> {
  readonly variant: Variant;
  readonly muster_s: number;
  readonly script_s: number;
  readonly tuned_s: number;
  readonly ofScript: number;
  readonly ofTuned: number;
}

/** Health checks and resolvers have followed by then. */
const USERS_FOLLOW_MS = 180_000;

export async function comparePromotes(seeds: readonly string[]): Promise<readonly PromoteRow[]> {
  const rows: PromoteRow[] = [];
  for (const variant of Object.keys(VARIANTS) as Variant[]) {
    for (const seed of seeds) rows.push(await compare(variant, seed));
  }
  return rows;
}

async function compare(variant: Variant, seed: string): Promise<PromoteRow> {
  const scenario = VARIANTS[variant];
  const loaded = await loadScenarioDeployment(withDefaultRestart(await loadConfigOrExample()), scenario, 'direct');
  const { world, result } = await rehearse({ ...loaded, scenario, seed });
  const vote = world.operation(result.operation ?? '')?.rounds[0]?.votes.at(-1);
  if (vote === undefined) throw new Error(`${variant}, seed ${seed}: the move was not approved`);
  const approved_ms = Date.parse(vote.at);
  const timeScript_s = async (style: ScriptStyle): Promise<number> => {
    // It starts in the instant of Muster's approval, so that the resolvers' caches are alike too.
    const people = async (own: World): Promise<void> => {
      await own.clock.sleep(approved_ms - own.clock.now_ms());
      await runScript(own, getShop(own).config, style);
      await own.clock.sleep(USERS_FOLLOW_MS);
    };
    const theirs = (await rehearse({ ...loaded, scenario: { ...scenario, people }, seed })).world;
    if (getFailovers(theirs) !== getFailovers(world)) throw new Error(`${variant}, seed ${seed}: the draws differ`);
    return timeFirstWrite_s(theirs, approved_ms);
  };
  const muster_s = timeFirstWrite_s(world, approved_ms);
  const [script_s, tuned_s] = [await timeScript_s(PLAIN), await timeScript_s(TUNED)];
  const { outcome, overhead_s, lowerBound_s } = result;
  const [ofScript, ofTuned] = [divide(muster_s, script_s), divide(muster_s, tuned_s)];
  return { variant, seed, outcome, muster_s, script_s, tuned_s, ofScript, ofTuned, overhead_s, lowerBound_s };
}

const divide = (one: number, other: number): number => Math.round((one / other) * 1000) / 1000;

const getFailovers = ({ environment }: World): string => environment.drawn('rds.failover').join();

function getShop({ applications }: World): RunningApplication {
  const shop = applications.find(({ name }) => name === homeRegionLost.application);
  if (shop === undefined) throw new Error(`muster.yaml has no application ${homeRegionLost.application}`);
  return shop;
}

function timeFirstWrite_s(world: World, after_ms: number): number {
  const { application, config } = getShop(world);
  const user = { application, host: config.traffic.record, resolve: world.route53.resolverAnswer };
  const [resolver = ''] = config.verify.resolvers;
  const write = firstServedWrite(user, { resolver, after_ms, until_ms: world.clock.now_ms() });
  if (write === undefined) throw new Error('no write was served after the move');
  return (write.at_ms - after_ms) / 1000;
}

export function formatPromotes(rows: readonly PromoteRow[]): string {
  const line = (name: string, ...cells: readonly (string | number)[]): string =>
    name.padEnd(12) + cells.map((cell) => String(cell).padStart(16)).join('');
  const lines = Object.keys(VARIANTS).map((variant) => {
    const own = rows.filter((row) => row.variant === variant);
    const median = (read: (row: PromoteRow) => number): number => quartiles(own.map(read)).median;
    const times = (['muster_s', 'script_s', 'tuned_s'] as const).map((key) => median((row) => row[key]).toFixed(0));
    // `quartiles` rounds to a tenth.
    const ratios = (['ofScript', 'ofTuned'] as const).map((key) => (median((row) => row[key] * 100) / 100).toFixed(2));
    return line(variant, ...times, ...ratios, Math.max(...own.map(({ overhead_s }) => overhead_s ?? Number.NaN)));
  });
  return [
    'Home is lost: seconds from the approval to the first served write. Medians over seeds, in the simulator.',
    '',
    line('', 'Muster', 'plain script', 'tuned script', 'x plain', 'x tuned', 'most overhead'),
    ...lines,
  ].join('\n');
}
