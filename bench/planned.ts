import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { loadArtifacts } from '../cli/artifacts.ts';
import type { Config } from '../core/base/config/schema.ts';
import type { Side } from '../core/base/side.ts';
import { parseConfig } from '../core/config/parse.ts';
import { requireValidConfig } from '../infra/config-file.ts';
import type { Script } from '../sandbox/rehearsal/scenario.ts';
import { teamOf } from '../sandbox/rehearsal/scenarios/own-team.ts';
import { measureUserDowntime, type UserDowntime } from '../sandbox/rehearsal/user-downtime.ts';
import type { RunningApplication } from '../sandbox/world/applications.ts';
import { withShortTtl } from '../sandbox/world/cname-pairs.ts';
import { createWorld, type World } from '../sandbox/world/world.ts';
import { VirtualClock } from '../simulator/clock.ts';
import { PlannedScript } from './planned-script.ts';

const TABLE = { database: 'none', data: [{ kind: 'dynamodb-table', name: 'orders', writes: 'one-region' }] } as const;

/** Each set-up is a file of examples/configs, with changes to its application. */
const SET_UPS = {
  replica: { title: 'read replica', file: 'replica', changes: {} },
  aurora: { title: 'Aurora, cluster endpoints', file: 'aurora', changes: {} },
  table: { title: 'one-region table on ECS', file: 'replica', changes: TABLE },
  /** Only with `stop`, because the script changes only aliases. */
  cname: { title: 'table, CNAMEs of 10 s', file: 'replica', changes: TABLE },
} as const;
type SetUp = keyof typeof SET_UPS;

const STRATEGIES = {
  record: {},
  stop: {
    strategy: 'stop',
    flag: { bucket: 'flag-bucket-euc1', key: 'standby-is-active' },
    healthCheckId: '5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f',
  },
} as const;
type Strategy = keyof typeof STRATEGIES;

const MOVES = { promote: 'standby', failback: 'home' } as const satisfies Record<string, Side>;
type Move = keyof typeof MOVES;

/** Seconds of failed writes for the mean user and the worst. `stop` may take 30 s more. */
const GOALS: Readonly<Record<string, string>> = {
  'replica promote': '400 / 400',
  'replica failback': '340 / 340',
  'aurora failback': '75 / 85',
  'table promote': '130 / -',
};

/** Users do not wait for the work before a failback, and simulating its hours would only cost time. */
const PREPARATION_S = { 'rds.resync': 60, 'rds.snapshot': 30, 'rds.delete-instance': 30, 'rds.create-instance': 60 };
const START_MS = Date.parse('2026-11-20T02:10:00Z');
const WARM_UP_MS = 130_000;
/** Health checks and resolvers have followed by then. */
const USERS_FOLLOW_MS = 190_000;

type Downtime = Pick<UserDowntime, 'mean_s' | 'worst_s'>;
type Mover = (world: World, app: RunningApplication, move: Move) => Promise<void>;

interface Team {
  readonly config: Config;
  readonly cnamePairs: boolean;
}

/** One move of one seed. */
export interface PlannedRow {
  readonly setUp: SetUp;
  readonly strategy: Strategy;
  readonly move: Move;
  readonly seed: string;
  readonly muster: Downtime;
  readonly script: Downtime;
}

const listKeys = <Key extends string>(table: Readonly<Record<Key, unknown>>): Key[] => Object.keys(table) as Key[];

/** Returns the set-ups that the operands name, all by default. Undefined if one of them is unknown. */
export function parseSetUps(operands: readonly string[]): readonly SetUp[] | undefined {
  if (operands.some((operand) => !Object.hasOwn(SET_UPS, operand))) return undefined;
  return listKeys(SET_UPS).filter((setUp) => operands.length === 0 || operands.includes(setUp));
}

export async function comparePlannedMoves(setUps: readonly SetUp[], seeds: readonly string[]): Promise<PlannedRow[]> {
  const rows: PlannedRow[] = [];
  for (const strategy of listKeys(STRATEGIES)) {
    for (const setUp of setUps) {
      const cnamePairs = setUp === 'cname';
      if (cnamePairs && strategy !== 'stop') continue;
      const config = cnamePairs ? withShortTtl(buildConfig(setUp, strategy)) : buildConfig(setUp, strategy);
      for (const seed of seeds) {
        const muster = await play({ config, cnamePairs }, seed, moveWithMuster);
        const script = await play({ config, cnamePairs }, seed, (world, app, move) =>
          new PlannedScript(world, app).move(MOVES[move]),
        );
        for (const move of listKeys(MOVES))
          rows.push({ setUp, strategy, move, seed, muster: muster[move], script: script[move] });
      }
    }
  }
  return rows;
}

function buildConfig(setUp: SetUp, strategy: Strategy): Config {
  const { changes, file } = SET_UPS[setUp];
  const content = parse(readFileSync(new URL(`../examples/configs/${file}.yaml`, import.meta.url), 'utf8'));
  for (const app of Object.values<{ traffic: object }>(content.applications))
    Object.assign(app, changes, { traffic: { ...app.traffic, ...STRATEGIES[strategy] } });
  return requireValidConfig(parseConfig(JSON.stringify(content)), `${file}.yaml`);
}

const moveWithMuster: Mover = async (world, { config, name }, command) => {
  const script: Script = {
    pause: (low_s) => world.clock.sleep(low_s * 1000),
    commandGiven: () => undefined,
    leave: () => undefined,
  };
  const asked = { command, application: name, region: config[MOVES[command]], reason: 'a drill' };
  const hasSucceeded = await teamOf(world.config).move(world, script, asked);
  if (!hasSucceeded) throw new Error(`the ${command} of ${name} did not succeed`);
};

/** Plays a promote and its failback. With the same seed, Muster and the script get the same durations from AWS. */
async function play({ config, cnamePairs }: Team, seed: string, mover: Mover): Promise<Record<Move, Downtime>> {
  const clock = new VirtualClock(START_MS);
  const artifacts = await loadArtifacts(config, 'direct');
  const world = createWorld({ config, seed, clock, artifacts, changes: { drains: true, cnamePairs } });
  for (const [name, duration_s] of Object.entries(PREPARATION_S)) world.environment.fix(name, duration_s * 1000);
  const [app] = world.applications;
  if (app === undefined) throw new Error('the file has no application');

  const measure = async (move: Move): Promise<Downtime> => {
    const after_ms = clock.now_ms();
    await mover(world, app, move);
    await clock.sleep(USERS_FOLLOW_MS);
    const until_ms = clock.now_ms();
    const { mean_s, worst_s, outages } = measureUserDowntime(world, app, { after_ms, until_ms });
    if (outages.flat().some(({ to_ms }) => to_ms >= until_ms)) throw new Error(`users still fail after the ${move}`);
    return { mean_s, worst_s };
  };

  let isOver = false;
  const played = clock
    .sleep(WARM_UP_MS)
    .then(async () => ({ promote: await measure('promote'), failback: await measure('failback') }))
    .finally(() => {
      isOver = true;
    });
  const ran = clock.run({ until: () => isOver, limit_ms: START_MS + 3 * 3600_000 }).then((reached) => {
    if (reached !== 'done') throw new Error(`seed ${seed}: the moves did not end`);
  });
  const [downtimes] = await Promise.all([played, ran]);
  return downtimes;
}

export function formatPlannedMoves(rows: readonly PlannedRow[]): string {
  const line = (name: string, strategy: string, cells: readonly string[], seeds: string): string =>
    `${name.padEnd(37)}${strategy.padEnd(8)}${cells.map((cell) => cell.padStart(12)).join('')}   ${seeds}`;
  const formatMeans = (downtimes: readonly Downtime[]): string =>
    (['mean_s', 'worst_s'] as const)
      .map((key) => Math.round(downtimes.reduce((sum_s, one) => sum_s + one[key], 0) / downtimes.length))
      .join(' / ');

  const lines = listKeys(STRATEGIES).flatMap((strategy) =>
    listKeys(SET_UPS).flatMap((setUp) =>
      listKeys(MOVES).flatMap((move) => {
        const own = rows.filter((row) => row.strategy === strategy && row.setUp === setUp && row.move === move);
        if (own.length === 0) return [];
        const goal = strategy === 'record' ? (GOALS[`${setUp} ${move}`] ?? '') : '';
        const cells = [
          formatMeans(own.map(({ muster }) => muster)),
          goal,
          formatMeans(own.map(({ script }) => script)),
        ];
        const seeds = own.map(({ muster }) => formatMeans([muster])).join(', ');
        return line(`${SET_UPS[setUp].title}, ${move}`, strategy, cells, seeds);
      }),
    ),
  );
  return [
    'Planned moves: seconds of failed writes, for the mean user / the worst user. Means over seeds, in the simulator.',
    'The script does the same steps one after the other. With `stop`, the goal is at most 30 s more than with `record`.',
    '',
    line('', 'traffic', ['Muster', 'goal', 'script'], 'Muster, each seed'),
    ...lines,
  ].join('\n');
}
