import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { json } from '../../../sandbox/application/answers.ts';
import { lastOf } from '../../../sandbox/rehearsal/scenarios/failback.ts';
import { teamOf } from '../../../sandbox/rehearsal/scenarios/own-team.ts';
import type { RunningApplication } from '../../../sandbox/world/applications.ts';
import { sampleLoad } from '../../../sandbox/world/capacity.ts';
import type { SeedChanges } from '../../../sandbox/world/seed-changes.ts';
import { NetworkFailure } from '../../../simulator/wire.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { setStage } from '../world.ts';

/** No test reaches the hourly checks at minute 52, so each decides when they run. */
const START_MS = Date.parse('2026-11-20T02:00:00Z');

export interface Setup {
  /** A name in examples/configs, or `muster` for muster.yaml. */
  readonly file: string;
  /** The application under test. The default is the first. */
  readonly application?: string;
  /** Keys that are merged into the application. */
  readonly keys?: Readonly<Record<string, unknown>>;
  readonly edit?: (text: string) => string;
  readonly changes?: SeedChanges;
}

export type Team = Awaited<ReturnType<typeof deployTeam>>;
export type Fault = number | 'reset' | 'timeout';
type ChooseFault = (request: Readonly<Record<'isStandby' | 'isProbe' | 'isWrite', boolean>>) => Fault | false;

/** Deploys an example, with the watch running and before the first hourly checks. */
export async function deployTeam(setup: Setup) {
  const { configText, name } = writeConfig(setup);
  const at = { start_ms: START_MS, isWatched: true, changes: setup.changes ?? {} } as const;
  const stage = await setStage('ready', () => parseConfigOrThrow(configText), [], at);
  const { world, config, script, play, pass, until } = stage;
  const app = world.applications.find((one) => one.name === name);
  if (app === undefined) throw new Error(`${setup.file} has no application ${name}`);
  return {
    ...stage,
    ...interceptRequests(app),
    app,
    configText,
    runChecks: () => play(() => sampleLoad(world)),
    async drill(): Promise<void> {
      const request = { command: 'drill', application: name, region: app.config.standby, reason: 'a test' } as const;
      const earlierId = lastOf(world, 'drill', name)?.id;
      await play(() => teamOf(config).drill(world, script, request));
      await until(() => lastOf(world, 'drill', name)?.id !== earlierId, 60);
      await until(() => lastOf(world, 'drill', name)?.ended !== undefined, 1_800);
      await pass(5);
    },
  };
}

function writeConfig({ file, application, keys = {}, edit = (text) => text }: Setup) {
  const written = parse(
    edit(readFileSync(file === 'muster' ? 'muster.yaml' : `examples/configs/${file}.yaml`, 'utf8')),
  );
  const names = Object.keys(written.applications);
  const name = application ?? names[0] ?? '';
  const app = written.applications[name];
  for (const [key, value] of Object.entries(keys))
    app[key] = typeof value === 'object' ? { ...app[key], ...value } : value;
  // With one application, `/dr status` shows no list.
  if (names.length === 1) written.applications.wiki = buildNeighbour(app.home, app.standby);
  return { configText: JSON.stringify(written), name };
}

const buildNeighbour = (home: string, standby: string): object => ({
  home,
  standby,
  database: 'none',
  watch: false,
  traffic: {
    strategy: 'record',
    record: 'wiki.example.net',
    hostedZoneId: 'Z0WIKI',
    home: { target: `wiki-1.${home}.elb.amazonaws.com` },
    standby: { target: `wiki-2.${standby}.elb.amazonaws.com` },
  },
  verify: { healthUrl: 'https://wiki.example.net/health' },
});

function interceptRequests({ application, config: { standby, verify } }: RunningApplication) {
  const { hostAt } = application;
  const path = new URL(verify.healthUrl).pathname;
  let chooseFault: ChooseFault = () => false;
  application.hostAt = (address) => {
    const host = hostAt(address);
    if (host === undefined) return undefined;
    const respond: typeof host.respond = (request) => {
      const fault =
        !request.headers['user-agent']?.includes('Route53') &&
        chooseFault({
          isStandby: host.region === standby,
          isProbe: request.url.pathname === path,
          isWrite: request.method === 'POST',
        });
      if (fault === 'reset') throw new NetworkFailure('ECONNRESET', 'read ECONNRESET');
      if (fault === 'timeout') return undefined;
      return fault ? json(fault, {}) : host.respond(request);
    };
    return { ...host, respond };
  };
  return {
    /** Fails Muster's requests to the application. Users and Route 53's checkers still get through. */
    failRequests(choose: ChooseFault): void {
      chooseFault = choose;
    },
    getStandbyStatus: (): number =>
      Number(chooseFault({ isStandby: true, isProbe: true, isWrite: false })) ||
      (application.respond(standby, { method: 'GET', path, headers: {} })?.status ?? 504),
  };
}
