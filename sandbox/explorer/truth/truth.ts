import { listRecordNames } from '../../../core/aws/alias.ts';
import type { ServiceConfig, WorkerConfig } from '../../../core/base/config/schema.ts';
import { servesBoth } from '../../../core/base/config/serves.ts';
import { SIDES, type Side } from '../../../core/base/side.ts';
import type { Service } from '../../../simulator/aws/service.ts';
import { writeThrough } from '../../rehearsal/entrances.ts';
import { recordsOf } from '../../rehearsal/led.ts';
import { listUserRegions } from '../../rehearsal/user-regions.ts';
import type { RunningApplication, RunningEntrance } from '../../world/applications.ts';
import { getComputeKind, isWorker } from '../../world/kinds/compute.ts';
import { createDirectReader } from '../../world/kinds/site.ts';
import type { World } from '../../world/world.ts';

/** What the users of a further entrance meet. */
export interface EntranceTruth {
  readonly record: string;
  readonly isInFile: boolean;
  /** For each resolver, the region of the entrance's own load balancer that its name leads to. */
  readonly routedTo: readonly string[];
  /** Those of them in which its tasks answer, whatever the database does. */
  readonly answersIn: readonly string[];
  /** Every write through each of its names succeeds. */
  readonly isWell: boolean;
  readonly users: string;
}

const DATABASE_REFUSALS: readonly string[] = ['no-writer-endpoint', 'writer-unreachable', 'read-only'];

function readEntranceTruth(world: World, entrance: RunningEntrance): EntranceTruth {
  const { application, config, isInFile } = entrance;
  const writes = listRecordNames(config.traffic).flatMap((name) => writeThrough(world, entrance, name));
  return {
    record: config.traffic.record,
    isInFile,
    routedTo: writes.map(({ region }) => region),
    answersIn: writes.filter((one) => one.served || DATABASE_REFUSALS.includes(one.reason)).map(({ region }) => region),
    isWell: writes.every(({ served, region }) => served && application.faultShare(region) === 0),
    users: formatUsers(application, writes),
  };
}

function formatUsers({ faultShare }: RunningEntrance['application'], writes: ReturnType<typeof writeThrough>): string {
  const formatServed = (share: number): string => (share === 0 ? 'ok' : `failing ${Math.round(share * 100)} %`);
  const outcomes = writes.map(
    (one) => `${one.region} ${one.served ? formatServed(faultShare(one.region)) : one.reason}`,
  );
  return [...new Set(outcomes)].sort().join(', ');
}

/** The true state of an application at one instant, read from the simulator and not from Muster. */
export interface Truth {
  readonly at_ms: number;
  /** The region that all resolvers answer with. Undefined if they differ. */
  readonly routedTo: string | undefined;
  /** The regions in which users' writes succeed, and those whose databases commit them. */
  readonly servedIn: readonly string[];
  readonly committedIn: readonly string[];
  /** True if no user of the application's primary DNS name can write. */
  readonly isDown: boolean;
  /**
   * Like `isDown`, but also covers the other DNS names, which resolvers refresh at other times, and a second serving
   * region.
   */
  readonly isDownOnAllNames: boolean;
  /** Every write of every user succeeds. */
  readonly isWell: boolean;
  /** The share of users' writes that fail, 0 to 1. All resolvers have equal weight. */
  readonly failingShare: number;
  /** By region, the share of requests that a fault of the application hits, whether or not users are there. */
  readonly faultShares: Readonly<Record<string, number>>;
  /** The regions whose fault answers 403 or 404, as no application does for lack of the writer. */
  readonly rejectingRegions: readonly string[];
  /** The regions in which every tested page fails, whatever the health endpoint does. Absent if there is none. */
  readonly brokenPagesIn?: readonly string[];
  /** A readable description of what users experience. */
  readonly users: string;
  /** The further entrances, if the account has any. The fields above are about the main one's users. */
  readonly entrances?: readonly EntranceTruth[];
  readonly writer: string | undefined;
  readonly workers: readonly { readonly name: string; readonly regions: readonly string[] }[];
}

export function readTruth(world: World, app: RunningApplication): Truth {
  const { application, config } = app;
  const at_ms = world.clock.now_ms();
  const [writes = [], ...otherWrites] = app.entrances.flatMap((one) =>
    listRecordNames(one.config.traffic).map((name) => writeThrough(world, one, name)),
  );
  const served = writes.filter((one) => one.served);
  const failingShare =
    1 - served.reduce((sum, { region }) => sum + 1 - application.faultShare(region), 0) / writes.length;
  // The resolvers may all lead to one of two serving regions. A traffic switch may send each user to the nearest.
  const isServedElsewhere = (): boolean =>
    (servesBoth(config) || application.trafficSwitch !== undefined) &&
    listUserRegions(world, app).some((region) => application.write(region).served);
  const where = (works: (side: Side) => boolean): string[] =>
    SIDES.filter((side) => world.environment.regionServes(config[side]) && works(side)).map((side) => config[side]);
  const brokenPagesIn = SIDES.map((side) => config[side]).filter(application.pageFaults.doAllFail);
  return {
    at_ms,
    routedTo: writes.every(({ region }) => region === writes[0]?.region) ? writes[0]?.region : undefined,
    servedIn: served.map(({ region }) => region),
    committedIn: served.map(({ writer }) => writer),
    isDown: served.length === 0,
    isDownOnAllNames: served.length === 0 && !otherWrites.flat().some((one) => one.served) && !isServedElsewhere(),
    isWell: failingShare === 0,
    failingShare,
    rejectingRegions: SIDES.map((side) => config[side]).filter((region) =>
      [403, 404].includes(Number(application.getFaultWay(region))),
    ),
    faultShares: Object.fromEntries(SIDES.map((side) => [config[side], application.faultShare(config[side])])),
    ...(brokenPagesIn.length > 0 && { brokenPagesIn }),
    users: formatUsers(application, writes),
    ...(app.entrances.length > 1 && { entrances: app.entrances.slice(1).map((one) => readEntranceTruth(world, one)) }),
    writer: app.writerRegion(),
    workers: [
      ...config.services
        .filter(isWorker)
        .map((one) => ({ name: one.name, regions: where((side) => countRunning(app, one, side) > 0) })),
      ...config.workers.map((one) => ({ name: one.name, regions: where((side) => isEnabled(world, app, one, side)) })),
    ],
  };
}

/** Returns whether some users' writes are acknowledged by another database than the writer. */
export const isWritingAstray = ({ committedIn, writer }: Truth): boolean =>
  writer !== undefined && committedIn.some((region) => region !== writer);

/** Counts tasks or instances whose code runs, also those that are stopping. */
export const countRunning = (app: RunningApplication, service: ServiceConfig, side: Side): number =>
  getComputeKind(service).countExecuting(app, service, side);

export const readDesiredCount = (world: World, app: RunningApplication, service: ServiceConfig, side: Side): number =>
  getComputeKind(service).readDesiredCount(app, service, side, world);

function isEnabled(world: World, app: RunningApplication, worker: WorkerConfig, side: Side): boolean {
  const readState = (service: Service, action: string, input: object): string =>
    createDirectReader(world, app)<{ State: string }>(app.config[side], service, action, input).State;
  switch (worker.kind) {
    case 'eventbridge-rule':
      return readState(app.services.eventbridge.service, 'DescribeRule', { Name: worker[side].name }) === 'ENABLED';
    case 'schedule':
      return readState(app.services.scheduler.service, 'GetSchedule', { Name: worker[side].name }) === 'ENABLED';
    case 'event-source-mapping': {
      const { service } = world.accounts.of(app.config).lambda;
      return ['Enabled', 'Disabling'].includes(
        readState(service, 'GetEventSourceMapping', { UUID: worker[side].uuid }),
      );
    }
  }
}

/**
 * Returns one line for each setting that a move changes and a failback restores. Omits counts that a scaling policy
 * controls.
 */
export function listResources(world: World, app: RunningApplication, doCountsVary: boolean): string[] {
  const { config } = app;
  return [
    ...recordsOf(world, app, world.clock.now_ms()).map((set) => JSON.stringify(set)),
    ...(config.caches ?? []).map(({ globalDatastore: id }) => `${id} writes in ${app.services.caches.primaryOf(id)}`),
    ...SIDES.flatMap((side) => [
      `${side}: the listener ${app.showsPage(config[side]) ? 'shows a maintenance page' : 'is open'}`,
      ...config.workers.map((one) => `${side}: ${one.name} is ${isEnabled(world, app, one, side) ? 'on' : 'off'}`),
      ...config.services.map(
        (one) =>
          `${side}: ${one.name} scales from ${getComputeKind(one).readBounds(app, one, side, world).join(' to ')}`,
      ),
      ...(doCountsVary ? [] : config.services).map(
        (one) => `${side}: ${one.name} has the count ${readDesiredCount(world, app, one, side)}`,
      ),
    ]),
  ];
}
