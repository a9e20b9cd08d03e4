import { listRecordNames } from '../../core/aws/alias.ts';
import { listEntranceApps, splitAppByEntrance } from '../../core/base/config/entrances.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { type CloudflareTraffic, isAtCloudflare } from '../../core/base/config/traffic-zone.ts';
import { groupBy } from '../../core/base/group-by.ts';
import { mayMove } from '../../core/base/mode.ts';
import { SIDES } from '../../core/base/side.ts';
import type { SwitchAnswer, SwitchEvent, SwitchSetEvent } from '../../core/drivers/protocol.ts';
import { config } from '../base/config.ts';
import { CloudflareError, isEditDenied, listCnames, patchCnames, type Zone } from '../traffic/cloudflare/api.ts';
import { evaluateEntrance, type NameState } from '../traffic/cloudflare/names.ts';
import { readToken } from '../traffic/cloudflare/token.ts';

interface ZoneState extends Zone {
  readonly names: readonly NameState[];
}

const isRefusal = (error: unknown): error is CloudflareError =>
  error instanceof CloudflareError && error.kind === 'refused';
const refuse = (detail: string): SwitchAnswer => ({ error: { kind: 'refused', detail } });

/** The main entrance's zone comes first. A further zone that refuses the token must not hold its move. */
function readZones(app: ApplicationConfig, token: string): Promise<readonly ZoneState[]> {
  const byZone = groupBy(splitAppByEntrance(app), ({ traffic }) => (traffic as CloudflareTraffic).zoneId);
  return Promise.all(
    [...byZone].map(async ([zoneId, entrances], index) => {
      const wanted = entrances.flatMap(({ traffic }) => listRecordNames(traffic));
      try {
        const cnames = await listCnames({ zoneId, token }, wanted);
        return { zoneId, token, names: entrances.flatMap((entrance) => evaluateEntrance(entrance, cnames)) };
      } catch (error) {
        if (index === 0 || !isRefusal(error)) throw error;
        const problem = `Muster can neither read nor move ${wanted.join(', ')}. ${error.message}`;
        return { zoneId, token, names: entrances.map((entrance) => ({ entrance, problem })) };
      }
    }),
  );
}

const listSides = (names: readonly NameState[]): readonly (typeof SIDES)[number][] =>
  SIDES.filter((side) => names.some(({ record }) => record?.side === side));

const listTexts = (names: readonly NameState[], key: 'problem' | 'warning'): string[] => [
  ...new Set(names.flatMap((name) => name[key] ?? [])),
];

/** Muster changes nothing while a name of the main entrance is not as muster.yaml says. */
const isBlocked = (app: ApplicationConfig, names: readonly NameState[]): boolean =>
  names.some(({ entrance, record }) => entrance.traffic.record === app.traffic.record && record === undefined);

/** A check tries the right to edit. So does a move in which a further zone lags, to tell a refusal from a delay. */
async function observe(app: ApplicationConfig, zones: readonly ZoneState[], isCheck: boolean): Promise<SwitchAnswer> {
  const isSplit = listSides(zones.flatMap((zone) => zone.names)).length > 1;
  const tried = zones.map(async (zone, index) => {
    const isDue = mayMove(app) && listSides(zone.names).length > 0 && (isCheck || (isSplit && index > 0));
    if (!isDue || !(await isEditDenied(zone))) return zone.names;
    const problem = `Cloudflare refused an empty batch of changes in the zone ${zone.zoneId}, so Muster cannot move its names: give the token DNS Write`;
    return zone.names.map((name) => (index === 0 ? { ...name, problem } : { entrance: name.entrance, problem }));
  });

  const names = (await Promise.all(tried)).flat();
  const leadsTo = isBlocked(app, names) ? [] : listSides(names).map((side) => app[side]);
  // No further entrance may delay the main one.
  const ownNames = names.filter(({ entrance }) => entrance.traffic.record === app.traffic.record);
  const settle_s = Math.max(0, ...ownNames.map(({ settlesAt_ms = 0 }) => (settlesAt_ms - Date.now()) / 1000));
  return { leadsTo, settle_s, problems: listTexts(names, 'problem'), warnings: listTexts(names, 'warning') };
}

async function set(app: ApplicationConfig, zones: readonly ZoneState[], event: SwitchSetEvent): Promise<SwitchAnswer> {
  const to = SIDES.find((side) => app[side] === event.to);
  const allNames = zones.flatMap(({ names }) => names);
  if (to === undefined) return refuse(`${event.to} is neither home nor the standby`);
  if (isBlocked(app, allNames)) return refuse(listTexts(allNames, 'problem').join('; '));

  for (const [index, zone] of zones.entries()) {
    const patches = zone.names.flatMap(({ entrance, record }) =>
      record === undefined || record.side === to ? [] : { id: record.id, content: entrance.traffic[to].target },
    );
    if (patches.length === 0) continue;
    if (Date.now() > Date.parse(event.notAfter ?? '')) throw new CloudflareError('silent', 'Cloudflare is too slow');
    // `refused` promises that nothing has changed. The next observation reports a further zone's refusal.
    await patchCnames(zone, patches).catch((error) => (index > 0 && isRefusal(error)) || Promise.reject(error));
  }
  return {};
}

/** The only code that reads Cloudflare's token. It points the names of muster.yaml at their targets, and at nothing else. */
export async function handler(event: SwitchEvent): Promise<SwitchAnswer> {
  // `verify` asks for each further entrance alone.
  const apps = Object.values(config.applications).flatMap((app) => [app, ...listEntranceApps(app)]);
  const app = apps.find(({ traffic }) => traffic.record === event.application);
  if (app === undefined || !isAtCloudflare(app.traffic)) return refuse('muster.yaml has no such name at Cloudflare');
  if (event.do !== 'observe' && !(process.env['MUSTER_DRIVER_VERB'] === event.do && mayMove(app)))
    return refuse('this function only observes');

  try {
    const isCheck = event.do === 'observe' && event.isCheck === true;
    const zones = await readZones(app, await readToken(app.standby, app.traffic.tokenSecret, isCheck));
    return await (event.do === 'observe' ? observe(app, zones, isCheck) : set(app, zones, event));
  } catch (error) {
    if (!(error instanceof CloudflareError)) throw error;
    return { error: { kind: error.kind, detail: error.message } };
  }
}
