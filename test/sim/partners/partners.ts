import { expect } from 'vitest';
import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import { servesBoth } from '../../../core/base/config/serves.ts';
import { findPartnerWait } from '../../../core/operation/groups/partner-wait.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { readTruth } from '../../../sandbox/explorer/truth/truth.ts';
import type { RunningApplication } from '../../../sandbox/world/applications.ts';
import { getComputeKind } from '../../../sandbox/world/kinds/compute.ts';
import type { SeedChanges } from '../../../sandbox/world/seed-changes.ts';
import type { FaultOf } from '../../../simulator/aws/latency.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

export const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
export const OWNER: readonly ShapeWord[] = ['aurora-cluster', 'ecs', 'stop'];
export const USER: readonly ShapeWord[] = ['no-db', 'ecs', 'stop'];
const DATABASE: readonly ShapeWord[] = ['aurora-cluster', 'no-compute', 'stop', 'no-write-url'];
const SAMPLES_PER_MINUTE = 12;

interface Fleet {
  readonly config: Config;
  readonly changes: SeedChanges;
}

function buildWave(...applications: readonly (readonly ShapeWord[])[]): Config {
  const config = buildShape(...applications);
  return { ...config, groups: { all: [Object.keys(config.applications)] } };
}

export function changeApp(
  { changes, config }: Fleet,
  name: string,
  change: (app: ApplicationConfig) => Partial<ApplicationConfig>,
): Fleet {
  const entries = Object.entries(config.applications).map(([key, app]) => [
    key,
    key === name ? { ...app, ...change(app) } : app,
  ]);
  return { changes, config: { ...config, applications: Object.fromEntries(entries) } };
}

/** `blog` is only the second database of `shop`, behind its load balancers. Readiness cannot see the link. */
export function buildTwoDatabases(shop: readonly ShapeWord[] = OWNER): Fleet {
  const changes = { usedDatabases: { shop: ['blog'] }, areUsedDatabasesSecret: true } as const;
  return changeApp({ config: buildWave(shop, DATABASE), changes }, 'blog', ({ traffic, verify }) => ({
    traffic: JSON.parse(JSON.stringify(traffic).replaceAll('"target":"blog', '"target":"shop')),
    verify: { ...verify, needsWriter: true },
  }));
}

/** `shop` also writes to `blog` and `wiki`, as readiness sees. */
export const buildThreeDatabases = (): Fleet => ({
  config: buildWave(OWNER, DATABASE, DATABASE),
  changes: { usedDatabases: { shop: ['blog', 'wiki'] } },
});

/** `blog` writes to the database of `shop`, as readiness sees. */
export const buildTwoUsers = (shop: readonly ShapeWord[] = OWNER, blog: readonly ShapeWord[] = USER): Fleet => ({
  config: buildWave(shop, blog),
  changes: { usedDatabases: { blog: ['shop'] } },
});

export function withPromoteRule({ changes, config }: Fleet, rule: Partial<Config['approvals']['promote']>): Fleet {
  const approvals = { ...config.approvals, promote: { ...config.approvals.promote, ...rule } };
  return { changes, config: { ...config, approvals } };
}

/** Directs a story about applications that share a database. */
export class Partners {
  readonly story: Story;
  /** For how long any application's writes have failed. A test may reset it. */
  failed_min = 0;

  constructor(story: Story) {
    this.story = story;
    const { world } = story;
    const sample = (): void => {
      this.failed_min +=
        Math.max(...world.applications.map((app) => readTruth(world, app).failingShare)) / SAMPLES_PER_MINUTE;
      world.clock.after(60_000 / SAMPLES_PER_MINUTE, sample);
    };
    sample();
  }

  getApp(name: string): RunningApplication {
    const app = this.story.world.applications.find((one) => one.name === name);
    if (app === undefined) throw new Error(`there is no application ${name}`);
    return app;
  }

  getMove(name: string): Operation {
    const move = this.story.listOperations(this.getApp(name)).at(-1);
    if (move === undefined) throw new Error(`${name} has no operation`);
    return move;
  }

  async waitUntil<Value>(find: () => Value, limit_min = 15): Promise<Value> {
    const limit_ms = this.story.now_ms() + limit_min * 60_000;
    while (!find()) {
      if (this.story.now_ms() > limit_ms) throw new Error(`not reached in ${limit_min} minutes: ${find}`);
      await this.story.wait(0.05);
    }
    return find();
  }

  /** Returns the text of the application's next wait after `preflight`. */
  async awaitReady(name: string): Promise<string | undefined> {
    await this.waitUntil(() => findPartnerWait(this.getMove(name))?.isChecked);
    return findPartnerWait(this.getMove(name))?.says;
  }

  awaitPause(name: string): Promise<string | undefined> {
    return this.waitUntil(() => [...this.getMove(name).steps.values()].find(({ pause }) => pause)?.pause?.why);
  }

  isAsking(name: string): boolean {
    const { rounds } = this.getMove(name);
    return rounds.length > 0 && rounds.at(-1)?.decision === undefined;
  }

  /** An approver who is not the requester types a command, and confirms it. */
  async decide(line: string): Promise<void> {
    await this.story.ask(line, { account: 'U0BO' });
  }

  async approve(name: string): Promise<void> {
    await this.waitUntil(() => this.isAsking(name));
    const count = this.getMove(name).rounds.length;
    await this.decide(`approve ${name}`);
    if (this.isAsking(name) && this.getMove(name).rounds.length === count)
      await this.story.ask(`approve ${name}`, { account: 'U0CHEN' });
  }

  async promoteAll(): Promise<void> {
    await this.story.ask('promote all');
    await this.decide('approve all');
  }

  /** Promotes the group while the standby starts no task of this application. Returns what ends that. */
  async promoteStalled(name: string): Promise<() => void> {
    const app = this.getApp(name);
    const setFailure = (why: string | undefined): void => {
      for (const service of app.config.services) getComputeKind(service).setStartFailure(app, service, 'standby', why);
    };
    setFailure('Capacity is unavailable at this time.');
    const heal = await this.story.begin('no-tasks', {
      hinders: ['capacity'],
      begin: () => () => setFailure(undefined),
    });
    await this.promoteAll();
    return heal;
  }

  fail(
    name: string,
    region: string,
    fault: Parameters<RunningApplication['fail']>[1] = { status: 503 },
  ): Promise<() => void> {
    const app = this.getApp(name);
    app.fail(region, fault);
    return this.story.begin(`${name}-fails`, { begin: () => () => app.fail(region, undefined) });
  }

  /** RDS refuses to move this application's writer. */
  refuseMove(name: string): Promise<() => void> {
    const { rules } = this.story.world;
    const rule: FaultOf = ({ action, input }) =>
      action.endsWith('overGlobalCluster') && (input as Record<string, unknown>)['GlobalClusterIdentifier'] === name
        ? {
            kind: 'error',
            latency_ms: 30,
            code: 'InvalidDBClusterStateFault',
            message: 'The cluster is being modified.',
            status: 400,
          }
        : undefined;
    rules.push(rule);
    return this.story.begin('rds-refuses', {
      hinders: ['database'],
      begin: () => () => void rules.splice(rules.indexOf(rule), 1),
    });
  }

  /** Waits without any decision until all moves have succeeded. */
  async expectArrival(region: string): Promise<void> {
    const { applications } = this.story.world;
    await this.waitUntil(() => applications.every(({ name }) => this.getMove(name).ended), 20);
    for (const app of applications) {
      expect(this.getMove(app.name).ended?.outcome).toBe('succeeded');
      const servingRegions = region === HOME && servesBoth(app.config) ? [HOME, STANDBY] : [region];
      expect(this.story.readUsers(app)).toEqual(servingRegions.map((serving) => `${serving} ok>${region}`));
    }
  }

  /** Returns the seconds between the first and the last point of no return. */
  measureGap_s(): number {
    const times_ms = this.story.world.applications.map(({ name }) => Date.parse(this.getMove(name).noReturn?.at ?? ''));
    return (Math.max(...times_ms) - Math.min(...times_ms)) / 1000;
  }
}

/** Plays a story, and expects that it breaks none of the explorer's rules. */
export async function playPartners(
  { changes, config }: Fleet,
  play: (partners: Partners, story: Story) => Promise<void>,
): Promise<void> {
  const direct = async (story: Story): Promise<void> => {
    const partners = new Partners(story);
    story.note(`STORY ${expect.getState().currentTestName}`);
    await play(partners, story);
    story.note(`Writes failed for ${partners.failed_min.toFixed(1)} minutes.`);
  };
  expect(await tellStory(config, direct, { changes })).toEqual([]);
}
