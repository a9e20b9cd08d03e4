import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import type { Timer } from '../../simulator/clock.ts';
import { getCoreShare } from '../../simulator/lambda/conditions.ts';
import type { ExecutionEnvironmentOptions, Outcome } from '../../simulator/lambda/execution-environment.ts';
import { exited, timedOut } from '../../simulator/lambda/outcome.ts';
import type { PooledEnvironment } from '../../simulator/lambda/pool.ts';
import type { Caller } from '../../simulator/wire.ts';
import { openPorts, type Ports, type SharedNetwork } from './ports.ts';
import {
  type Command,
  type LostRegion,
  type Report,
  type RuntimeSettings,
  readTime_ms,
  type Usage,
  writeTime,
} from './protocol.ts';
import { Threads } from './threads.ts';

/** Lambda developer guide, "Lambda quotas". */
export const DESCRIPTOR_LIMIT = 1_024;
const NO_USAGE: Usage = {
  cpu_ms: 0,
  peakMemory_mb: 0,
  peakDescriptors: 0,
  emfileErrors: 0,
  requests: 0,
  hangingLookups: 0,
};

/** One invocation. Its times are simulated, and its CPU time is that of this machine. */
export interface Run extends Usage {
  readonly name: string;
  readonly memory_mb: number;
  readonly start_ms: number;
  readonly duration_ms: number;
  readonly outcome: Outcome;
}

export interface ProcessHost extends SharedNetwork, Pick<RuntimeSettings, 'speed' | 'regions'> {
  /** Contains `runtime.cjs`, `cert.pem` and the bundles. */
  readonly folder: string;
  readonly runs: Run[];
  readonly lost: LostRegion | undefined;
  recordActivity(): void;
}

/** An execution environment in a process of its own, with Lambda's limit of file descriptors. */
export class FunctionProcess implements PooledEnvironment {
  dead = false;
  /** True while the handler runs. The world's clock must not overtake the process then. */
  isRunning = false;
  readonly threads = new Threads(() => this.#child?.pid);
  readonly #host: ProcessHost;
  readonly #options: ExecutionEnvironmentOptions;
  readonly #name: string;
  readonly #paths: Pick<RuntimeSettings, 'bundlePath' | 'clockPath'>;
  readonly #clockFile: number;
  #child: ChildProcess | undefined;
  #ports: Ports | undefined;
  #ready: Promise<void> | undefined;
  #requestId = '';
  #wakeUp: { readonly due_ms: number; readonly timer: Timer } | undefined;
  #end: ((outcome: Outcome, usage: Usage) => void) | undefined;

  constructor(host: ProcessHost, options: ExecutionEnvironmentOptions, name: string, bundlePath: string) {
    this.#host = host;
    this.#options = options;
    this.#name = name;
    this.#paths = { bundlePath, clockPath: join(host.folder, `${randomUUID()}.clock`) };
    this.#clockFile = openSync(this.#paths.clockPath, 'w+');
  }

  init(): void {
    const { clock } = this.#options;
    this.#ready = this.#start()
      .finally(clock.hold())
      .then((init_ms) => clock.sleep(init_ms));
  }

  /** Resolves with the time that Lambda would need to start Node and load the bundle. */
  async #start(): Promise<number> {
    const { folder, speed, regions } = this.#host;
    const { memory_mb } = this.#options;
    this.recordActivity();
    this.#ports = await openPorts(this.#host, this);
    const { httpsPort, dnsPort } = this.#ports;
    const coreShare = getCoreShare(memory_mb);
    const settings: RuntimeSettings = { ...this.#paths, httpsPort, dnsPort, regions, speed, coreShare };
    const { AWS_LAMBDA_RUNTIME_API: _api, NODE_PATH: _modules, ...variables } = this.#options.variables;
    const env = {
      ...variables,
      PATH: process.env['PATH'],
      AWS_ENDPOINT_URL: `https://localhost:${httpsPort}`,
      AWS_EC2_METADATA_DISABLED: 'true',
      NODE_EXTRA_CA_CERTS: join(folder, 'cert.pem'),
    };
    const node = [process.execPath, ...listNodeFlags(memory_mb), join(folder, 'runtime.cjs'), JSON.stringify(settings)];
    return new Promise((resolve, reject) => {
      this.#child = spawn('prlimit', [`--nofile=${DESCRIPTOR_LIMIT}`, ...node], { env, stdio: ['ignore', 2, 2, 'ipc'] })
        .on('message', (report: Report) => (report.kind === 'ready' ? resolve(report.init_ms) : this.#receive(report)))
        .on('error', reject)
        .on('exit', () => {
          reject(new Error(`the process of ${this.#name} ended before it had loaded its bundle`));
          this.crash();
        });
    });
  }

  async invoke({ requestId, payload }: Parameters<PooledEnvironment['invoke']>[0]): Promise<Outcome> {
    await this.#ready;
    const { clock, timeout_s, memory_mb, functionName, functionArn } = this.#options;
    const { lost, runs } = this.#host;
    const start_ms = clock.now_ms();
    const context = { awsRequestId: requestId, functionName, invokedFunctionArn: functionArn };
    this.#requestId = requestId;
    this.isRunning = true;
    if (lost !== undefined) this.send({ kind: 'lose', lost });
    this.send({ kind: 'invoke', payload, context, deadline_ms: start_ms + timeout_s * 1000 });
    const timeout = clock.after(timeout_s * 1000, () => {
      this.#child?.once('exit', clock.hold());
      this.send({ kind: 'report-usage' });
    });
    return new Promise((resolve) => {
      this.#end = (outcome, usage) => {
        this.#end = undefined;
        timeout.cancel();
        runs.push({ name: this.#name, memory_mb, start_ms, duration_ms: clock.now_ms() - start_ms, outcome, ...usage });
        resolve(outcome);
      };
    });
  }

  #receive(report: Report): void {
    const { clock, log, timeout_s } = this.#options;
    this.#host.recordActivity();
    if (report.kind === 'log') log({ requestId: this.#requestId, level: report.level, message: report.message });
    if (report.kind === 'ended') {
      this.isRunning = false;
      this.#cancelWakeUp();
      clock.after(report.at_ms - clock.now_ms(), () => this.#end?.(report.outcome, report.usage));
    }
    if (report.kind === 'usage') {
      this.kill();
      this.#end?.({ kind: 'failure', failure: timedOut(this.#requestId, timeout_s) }, report.usage);
    }
  }

  send(command: Command): void {
    this.recordActivity();
    if (!this.dead) this.#child?.send(command);
  }

  kill(): void {
    if (this.dead) return;
    this.dead = true;
    this.isRunning = false;
    this.#child?.kill('SIGKILL');
    this.#ports?.close();
    this.threads.close();
    closeSync(this.#clockFile);
  }

  crash(): void {
    this.kill();
    this.#end?.({ kind: 'failure', failure: exited(this.#requestId, undefined) }, NO_USAGE);
  }

  getCaller(): Caller {
    return { name: this.#options.functionName, region: this.#options.region, requestId: this.#requestId };
  }

  getLead_ms(): number {
    return this.dead ? 0 : Math.max(0, readTime_ms(this.#clockFile, 'process') - this.#options.clock.now_ms());
  }

  recordActivity(): void {
    this.#host.recordActivity();
    if (!this.dead) writeTime(this.#clockFile, 'world', this.#options.clock.now_ms());
  }

  /** Puts the next timer of the process on the world's clock. */
  scheduleWakeUp(): void {
    const { clock } = this.#options;
    const due_ms = readTime_ms(this.#clockFile, 'nextTimer');
    if (due_ms === this.#wakeUp?.due_ms) return;
    this.#cancelWakeUp();
    if (!Number.isFinite(due_ms)) return;
    const timer = clock.after(due_ms - clock.now_ms() + 1, () => this.send({ kind: 'fire-timers' }));
    this.#wakeUp = { due_ms, timer };
  }

  #cancelWakeUp(): void {
    this.#wakeUp?.timer.cancel();
    this.#wakeUp = undefined;
  }
}

/** Lambda's runtime sizes the heap by the function's memory. */
const listNodeFlags = (memory_mb: number): readonly string[] => [
  `--max-semi-space-size=${Math.floor(memory_mb / 60)}`,
  `--max-old-space-size=${Math.floor(memory_mb * 0.9)}`,
  '--v8-pool-size=1',
];
