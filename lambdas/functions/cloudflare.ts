import { listRecordNames } from '../../core/aws/alias.ts';
import { listEntranceApps, splitByEntrance } from '../../core/base/config/entrances.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { type CloudflareTraffic, isAtCloudflare } from '../../core/base/config/traffic-zone.ts';
import { groupBy } from '../../core/base/group-by.ts';
import { normalizeHostName } from '../../core/base/host-names.ts';
import { mayMove } from '../../core/base/mode.ts';
import { SIDES, type Side } from '../../core/base/side.ts';
import type { SwitchAnswer, SwitchEvent } from '../../core/drivers/protocol.ts';
import { config } from '../base/config.ts';
import { CloudflareError, type Cname, isEditDenied, listCnames, patchCnames } from '../drivers/cloudflare-api.ts';

/** One name of muster.yaml. Without `side`, Muster must not or cannot change it. */
interface NameState {
  readonly entrance: CloudflareTraffic;
  readonly id?: string;
  readonly side?: Side;
  readonly problem?: string;
  readonly warning?: string;
}

/** Cloudflare stores an automatic TTL as 1. */
const AUTOMATIC_TTL_S = 300;

function evaluateName(name: string, entrance: CloudflareTraffic, records: readonly Cname[]): NameState {
  const record = records.find((one) => normalizeHostName(one.name) === normalizeHostName(name));
  const content = normalizeHostName(record?.content ?? '').replace(/^dualstack\./, '');
  const side = SIDES.find((one) => normalizeHostName(entrance[one].target) === content);
  if (record === undefined || side === undefined)
    return { entrance, problem: `at Cloudflare, ${name} must be a CNAME to one of its two targets in muster.yaml` };
  const ttl_s = record.ttl === 1 ? AUTOMATIC_TTL_S : record.ttl;
  const warning = `${name} has a TTL of ${ttl_s} s, for which users wait in a move: set it to ${entrance.ttl_s} s`;
  return { entrance, id: record.id, side, ...(!record.proxied && ttl_s > entrance.ttl_s && { warning }) };
}

/** Reads the names of one zone. A further zone that refuses the token must not hold the move of the main one. */
async function readZone(app: ApplicationConfig, entrances: readonly CloudflareTraffic[]): Promise<NameState[]> {
  const [entrance] = entrances as [CloudflareTraffic];
  const isMain = entrance.record === app.traffic.record;
  const { zoneId, tokenSecret } = entrance;
  const zone = { zoneId, tokenSecret, region: app.standby };
  try {
    const names = entrances.flatMap(listRecordNames);
    const [records, isDenied] = await Promise.all([listCnames(zone, names), mayMove(app) && isEditDenied(zone)]);
    const states = entrances.flatMap((one) => listRecordNames(one).map((name) => evaluateName(name, one, records)));
    if (!isDenied) return states;
    const problem = `the token in ${tokenSecret} lacks DNS Write for the zone of ${entrance.record}`;
    return isMain ? states.map((state) => ({ problem, ...state })) : [{ entrance, problem }];
  } catch (error) {
    if (isMain || !(error instanceof CloudflareError) || error.kind !== 'refused') throw error;
    return [{ entrance, problem: `${entrance.record} cannot move: ${error.message}` }];
  }
}

async function answer(event: SwitchEvent, app: ApplicationConfig, traffic: CloudflareTraffic): Promise<SwitchAnswer> {
  const zones = [...groupBy(splitByEntrance(traffic), ({ zoneId }) => zoneId).values()];
  const names = (await Promise.all(zones.map((entrances) => readZone(app, entrances)))).flat();
  const problems = [...new Set(names.flatMap(({ problem }) => problem ?? []))];
  const isBlocked = names.some(({ entrance, side }) => entrance.record === traffic.record && side === undefined);
  if (event.do === 'observe') {
    const sides = isBlocked ? [] : SIDES.filter((one) => names.some(({ side }) => side === one));
    return {
      leadsTo: sides.map((side) => app[side]),
      problems,
      warnings: names.flatMap(({ warning }) => warning ?? []),
    };
  }

  const to = SIDES.find((side) => app[side] === event.to);
  if (to === undefined || isBlocked) return refuse(problems.join('; ') || `${event.to} is neither home nor standby`);
  if (Date.now() > Date.parse(event.notAfter ?? '')) return { error: { kind: 'silent', detail: 'too late' } };
  const moving = names.filter(({ side }) => side !== undefined && side !== to);
  for (const [zoneId, states] of groupBy(moving, ({ entrance }) => entrance.zoneId)) {
    const patches = states.map(({ id = '', entrance }) => ({ id, content: entrance[to].target }));
    await patchCnames({ zoneId, tokenSecret: traffic.tokenSecret, region: app.standby }, patches).catch((error) => {
      // `refused` promises that nothing has changed.
      throw zoneId === moving[0]?.entrance.zoneId ? error : new CloudflareError('failing', error.message);
    });
  }
  return {};
}

const refuse = (detail: string): SwitchAnswer => ({ error: { kind: 'refused', detail } });

/** The only code that reads Cloudflare's token. It points the names of muster.yaml at their targets, and at nothing else. */
export async function handler(event: SwitchEvent): Promise<SwitchAnswer> {
  // `verify` asks for each further entrance alone.
  const apps = Object.values(config.applications).flatMap((app) => [app, ...listEntranceApps(app)]);
  const app = apps.find(({ traffic }) => traffic.record === event.application);
  if (app === undefined || !isAtCloudflare(app.traffic)) return refuse('muster.yaml has no such name at Cloudflare');
  if (event.do !== 'observe' && !(process.env['MUSTER_DRIVER_VERB'] === event.do && mayMove(app)))
    return refuse('this function only observes');
  return answer(event, app, app.traffic).catch((error: unknown) => {
    if (!(error instanceof CloudflareError)) throw error;
    return { error: { kind: error.kind, detail: error.message } };
  });
}
