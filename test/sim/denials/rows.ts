import type { Config } from '../../../core/base/config/schema.ts';
import { loadConfigFile } from '../../../infra/config-file.ts';
import { denyCalls } from '../../../sandbox/explorer/faults/denied-calls.ts';
import { failBackGroup } from '../../../sandbox/explorer/people/group-failback.ts';
import { Team } from '../../../sandbox/explorer/people/team.ts';
import { type Act, PLAIN_ACT } from '../../../sandbox/explorer/run.ts';
import { buildConfig, type Setup } from '../../../sandbox/explorer/settings/settings.ts';
import type { Story } from '../stories/story.ts';

const TABLE = { store: 'table', counter: 'busy' } as const;
const FUNCTIONS = { database: 'none', lambda: true, provisioned: 'alias' } as const;
const SHARED = { partner: 'second-user', sharesTable: true } as const;
/** Delayed jobs outlast the move, so that Muster must forward them. */
const JOBS = { queues: 'delayed', eventRule: true } as const;

/** The explorer's settings. Each shape has a crossing of its own, or makes a call that no other makes. */
const MOVED_SHAPES = {
  'table partners': { ...TABLE, ...FUNCTIONS, ...SHARED, traffic: 'alias' },
  'table partners behind health checks': { ...TABLE, ...FUNCTIONS, ...SHARED, traffic: 'stop-and-check' },
  'table partners with databases': { ...TABLE, database: 'cluster', partner: 'second-database', sharesTable: true },
  'database partners': { database: 'cluster', partner: 'second-user' },
  'functions with jobs': { ...TABLE, ...FUNCTIONS, ...JOBS, workers: 'event-source-mapping' },
  'replica with jobs': {
    ...JOBS,
    replica: 'postgres',
    traffic: 'alias',
    workers: 'all',
    drains: true,
    fence: true,
    scalingPolicies: true,
  },
  'two waves': { group: 'shop-first' },
  instances: {
    ...TABLE,
    database: 'cluster',
    traffic: 'arc',
    ec2: true,
    listener: 'page',
    standby: 'small',
    switches: 'name',
    caches: true,
    restartTasks: true,
    scalingPolicies: true,
  },
  drivers: { ...TABLE, driver: 'function', trafficDriver: 'accelerator', ownSteps: 'functions' },
} as const satisfies Record<string, Setup>;

const SHAPES = {
  ...MOVED_SHAPES,
  CodeDeploy: { restartTasks: true, webDeployment: 'codedeploy', fence: true },
  'different versions': { versionsDiffer: true },
  'replica behind a proxy': { replica: 'postgres', proxy: true },
  'both regions': { traffic: 'latency', servesBoth: true },
  'both dials': { trafficDriver: 'accelerator', bothDials: true },
  'zone of another account': { database: 'cluster', traffic: 'alias', zoneRole: true },
  Cloudflare: { ...TABLE, database: 'cluster', trafficDriver: 'cloudflare', proxied: true },
  isolation: { isolate: true, drillStarts: true },
} as const satisfies Record<string, Setup>;

/** Long enough for Retry, Retry, Skip and Abort. */
export const ATTEND_MINUTES = 12;
/** People may also have to bring a table's partner back. */
const PARTNER_MINUTES = 2 * ATTEND_MINUTES;

async function run(story: Story, act: Partial<Act>, minutes = ATTEND_MINUTES): Promise<void> {
  await story.people.request(story.app, { ...PLAIN_ACT, ...act });
  await story.people.attend('approve', minutes);
}

async function promote(story: Story, method: Act['method'] = 'proposed'): Promise<void> {
  if (story.world.applications.length === 1) return run(story, { method });

  await story.people.requestGroup();
  const { data = [], home } = story.app.config;
  await story.people.attend('approve', data.length > 0 && story.serves(home) ? PARTNER_MINUTES : ATTEND_MINUTES);
}

function failBack(story: Story): Promise<void> {
  const minutes = 2 * ATTEND_MINUTES;
  if (story.world.applications.length === 1) return run(story, {}, minutes);
  return failBackGroup(story, story.people, new Team(story, {}), PLAIN_ACT, minutes);
}

/** Home returns afterwards, so that the calls of its fence are cells too. */
async function rescue(story: Story, method?: Act['method']): Promise<void> {
  story.setHomeServes(false);
  await story.wait(2);
  await promote(story, method);
  story.setHomeServes(true);
}

async function leaveFailingHome(story: Story): Promise<void> {
  const heal = await story.begin('home-answers-503');
  await story.wait(2);
  await promote(story, 'failover');
  heal();
}

const detach = (story: Story): Promise<void> => rescue(story, 'detach');

/** Home's cluster is protected, as in production. */
async function detachProtected(story: Story): Promise<void> {
  const { database, home } = story.app.config;
  const DBClusterIdentifier = 'home' in database ? database.home : '';
  await story.callByHand(home, story.app.services.rds.service, 'ModifyDBCluster', {
    DBClusterIdentifier,
    DeletionProtection: true,
  });
  await detach(story);
}

/** The replica is promoted, but users cannot leave home, which returns. */
async function strandUsers(story: Story): Promise<void> {
  const heal = await story.begin('the flag is denied', denyCalls('shop us-west-2 s3:PutObject'));
  story.setHomeServes(false);
  await story.wait(2);
  await story.people.request(story.app, PLAIN_ACT);
  await story.attendUntil(({ steps }) => steps.get('switch-traffic')?.status === 'paused');
  heal();
  story.setHomeServes(true);
}

/** People keep home's database, and give up what was written in the standby. */
async function keepHome(story: Story): Promise<void> {
  const { database } = story.app.config;
  await story.ask(`failback shop keep ${'home' in database ? database.home : ''}`);
  await story.people.attend('approve', 2 * ATTEND_MINUTES);
}

const takeOut = (story: Story): Promise<void> => run(story, { operation: 'take-out' });

const thenWait =
  (play: (story: Story) => Promise<void>, minutes: number) =>
  (story: Story): Promise<void> =>
    play(story).then(() => story.wait(minutes));

export interface Move {
  /** Plays what comes before the denial. */
  readonly prepare?: (story: Story) => Promise<void>;
  readonly play: (story: Story) => Promise<void>;
  readonly losesHome?: true;
}

const USUAL_MOVES = {
  promote: { play: promote },
  rescue: { play: rescue, losesHome: true },
  failback: { prepare: thenWait(promote, 2), play: failBack },
  'failback after a rescue': { prepare: thenWait(rescue, 7), losesHome: true, play: failBack },
} satisfies Record<string, Move>;

export const MOVES = {
  ...USUAL_MOVES,
  'rescue from a failing home': { play: leaveFailingHome },
  detach: { play: detach },
  'failback after a detach': { prepare: thenWait(detachProtected, 7), play: (story) => run(story, {}, 60) },
  // A proxy's idle connections delay the deletion of the old database.
  'failback after a long rebuild': {
    prepare: thenWait(rescue, 7),
    losesHome: true,
    play: (story) => run(story, {}, 120),
  },
  'failback with keep': { prepare: thenWait(strandUsers, 3), losesHome: true, play: keepHome },
  reprotect: {
    prepare: thenWait(rescue, 7),
    losesHome: true,
    play: (story) => run(story, { operation: 'reprotect' }, 30),
  },
  unfence: { prepare: thenWait(rescue, 7), losesHome: true, play: (story) => run(story, { operation: 'unfence' }) },
  drill: { play: (story) => run(story, { operation: 'drill' }, 30) },
  'live drill': { play: (story) => run(story, { operation: 'live-drill' }) },
  'take-out': { play: takeOut },
  'put-back': { prepare: thenWait(takeOut, 2), play: (story) => run(story, { operation: 'put-back' }) },
} satisfies Record<string, Move>;

export interface Row {
  readonly shape: keyof typeof SHAPES;
  readonly move: keyof typeof MOVES;
}

const listKeys = <Table extends object>(table: Table) => Object.keys(table) as (keyof Table)[];

const cross = (shapes: readonly Row['shape'][], moves: readonly Row['move'][]): readonly Row[] =>
  moves.flatMap((move) => shapes.map((shape) => ({ shape, move })));

export const ROWS: readonly Row[] = [
  ...cross(listKeys(MOVED_SHAPES), listKeys(USUAL_MOVES)),
  ...cross(['CodeDeploy'], ['rescue from a failing home']),
  ...cross(['different versions'], ['detach', 'failback after a detach']),
  ...cross(['replica with jobs'], ['rescue from a failing home', 'failback with keep', 'reprotect', 'unfence']),
  ...cross(['replica behind a proxy'], ['failback after a long rebuild']),
  ...cross(['functions with jobs'], ['live drill']),
  ...cross(['zone of another account'], ['promote', 'failback']),
  ...cross(['Cloudflare'], ['promote', 'rescue', 'failback']),
  ...cross(['isolation'], ['drill', 'live drill']),
  ...cross(['both regions', 'both dials'], ['take-out', 'put-back']),
];

export const formatRow = ({ shape, move }: Row): string => `${shape}, ${move}`;

/** Route 53 changes no record while us-east-1 is lost, so those rows do without. */
export function getSetup({ shape, move }: Row): Setup {
  const { losesHome }: Move = MOVES[move];
  const needsRoute53 = ([key, value]: [string, unknown]): boolean =>
    ['traffic=alias', 'switches=name'].includes(`${key}=${value}`);
  return Object.fromEntries(Object.entries(SHAPES[shape]).filter((setting) => !losesHome || !needsRoute53(setting)));
}

export const buildRowConfig = (row: Row): Config => buildConfig(loadConfigFile('muster.yaml'), getSetup(row));
