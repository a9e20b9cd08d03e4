import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { buildSync } from 'esbuild';
import { getDeployedFunctionName } from '../../core/base/names.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { embedConfigInBundle, readBuiltBundle } from '../../infra/bundles.ts';
import type { World } from '../../sandbox/world/world.ts';
import type { VirtualClock } from '../../simulator/clock.ts';
import { FunctionProcess, type ProcessHost, type Run } from './function-process.ts';
import type { Destination } from './ports.ts';
import { getSourceForAddress, getSourceForName, type LostRegion } from './protocol.ts';

/** While a process is active, the world's clock advances in steps of this size. */
const STEP_MS = 8;
/** Polling takes CPU time from the processes, so it slows down while they compute. */
const MAX_POLL_INTERVAL_MS = 32;

/**
 * Runs functions of a simulated world as real processes. The world's clock advances only while they all sleep, or as
 * far as their CPU time has carried them. So the time for which they wait for a core of a busy machine does not count.
 */
export class Rig implements ProcessHost {
  readonly world: World;
  readonly speed: number;
  readonly folder = mkdtempSync(join(tmpdir(), 'muster-bench-'));
  readonly certificate = createCertificate(this.folder);
  readonly regions: readonly string[];
  readonly destinationsBySource = new Map<string, Destination>();
  readonly runs: Run[] = [];
  lost: LostRegion | undefined;
  /** Selects the names for which public resolvers give no answer. */
  isUnanswered: (name: string) => boolean = () => false;
  readonly #clock: VirtualClock;
  readonly #processes: FunctionProcess[] = [];
  #activityCount = 0;
  #settledAtCount = 0;

  constructor(world: World, clock: VirtualClock, speed: number) {
    this.world = world;
    this.speed = speed;
    this.#clock = clock;
    const regions = [...new Set(world.applications.flatMap(({ config }) => [config.home, config.standby]))];
    // Route 53's API is in us-east-1.
    this.regions = [...regions, 'us-east-1'];
    for (const region of this.regions)
      this.destinationsBySource.set(getSourceForName(region, this.regions), { region });
    for (const region of regions)
      for (const address of listAddresses(world, region))
        this.destinationsBySource.set(getSourceForAddress(address), { region, address });
    // Stripping types in a function's process would add to its memory and its cold start.
    const entryPoints = [join(import.meta.dirname, 'runtime/main.ts')];
    buildSync({ entryPoints, outfile: join(this.folder, 'runtime.cjs'), bundle: true, platform: 'node' });
  }

  /** From now on, the selected functions start as real processes. */
  useProcesses(isSelected: (name: string) => boolean): void {
    this.world.lambda.createEnvironment = (options) => {
      const spec = MAIN_FUNCTIONS.find(({ name }) => getDeployedFunctionName(name) === options.functionName);
      if (spec === undefined || !isSelected(spec.name)) return undefined;
      const path = join(this.folder, `${spec.bundle}.cjs`);
      if (!existsSync(path)) writeFileSync(path, embedConfigInBundle(readBuiltBundle(spec.bundle), this.world.config));
      const child = new FunctionProcess(this, options, spec.name, path);
      this.#processes.push(child);
      return child;
    };
  }

  /** The region's addresses drop packets, and lookups of its names hang. */
  lose(region: string): void {
    this.world.lose(region);
    this.lost = { region, addresses: listAddresses(this.world, region) };
    for (const child of this.#listRunning()) child.send({ kind: 'lose', lost: this.lost });
  }

  recordActivity(): void {
    this.#activityCount += 1;
  }

  /** Runs the world until the story has ended, and then ends all processes. */
  async play<T>(story: Promise<T>): Promise<T> {
    let isOver = false;
    void Promise.allSettled([story]).then(() => {
      isOver = true;
    });
    const runUntil = (until: () => boolean) => this.#clock.run({ until, limit_ms: Number.POSITIVE_INFINITY });
    try {
      while (!isOver) {
        await this.#waitForProcesses();
        if (!this.#isActive()) await runUntil(() => isOver || this.#isActive());
        const { due_ms } = this.#clock.after(STEP_MS, () => undefined);
        await runUntil(() => this.#clock.now_ms() >= due_ms);
      }
      return await story;
    } finally {
      for (const child of this.#processes) child.kill();
      rmSync(this.folder, { recursive: true });
    }
  }

  async #waitForProcesses(): Promise<void> {
    let quietRounds = 0;
    let interval_ms = 1;
    while (this.#isActive()) {
      const countBefore = this.#activityCount;
      // A process has some 70 threads, so only the last round reads them all.
      const wereAsleep = this.#listRunning().every(({ threads }) =>
        quietRounds === 0 ? threads.isMainAsleep() : threads.areAllAsleep(),
      );
      // Two immediates enclose one poll of the sockets.
      await setImmediate();
      await setImmediate();
      const running = this.#listRunning();
      for (const child of running) child.scheduleWakeUp();
      if (running.every((child) => child.getLead_ms() > STEP_MS)) return;
      const isSilent = countBefore === this.#activityCount;
      quietRounds = isSilent && wereAsleep ? quietRounds + 1 : 0;
      if (quietRounds === 2) this.#settledAtCount = countBefore;
      else if (isSilent && !wereAsleep) await setTimeout(interval_ms);
      interval_ms = isSilent ? Math.min(2 * interval_ms, MAX_POLL_INTERVAL_MS) : 1;
    }
  }

  #listRunning(): readonly FunctionProcess[] {
    return this.#processes.filter(({ isRunning }) => isRunning);
  }

  #isActive(): boolean {
    return this.#settledAtCount !== this.#activityCount && this.#listRunning().length > 0;
  }
}

const listAddresses = ({ applications }: World, region: string): readonly string[] =>
  applications.flatMap(({ entrances }) => entrances.flatMap(({ application }) => application.addressesOf(region)));

function createCertificate(folder: string): ProcessHost['certificate'] {
  const request = 'req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=localhost -days 2';
  execFileSync('openssl', request.split(' '), { cwd: folder, stdio: 'ignore' });
  return { key: readFileSync(join(folder, 'key.pem')), cert: readFileSync(join(folder, 'cert.pem')) };
}
