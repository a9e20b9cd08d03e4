import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isMap, isScalar, parseDocument, visit } from 'yaml';
import { runDiscovery } from '../../cli/discover/discover.ts';
import { NO_ANSWERS } from '../../cli/discover/write/write.ts';
import {
  BALANCER_ZONES,
  type Deployed,
  type Estate,
  globalClusterOf,
  namesOf,
  recordOf,
  type Side,
  ZONE,
} from './terraform-estates.ts';
import { statesOf } from './terraform-states.ts';

const PEOPLE = ['ana', 'bo'].map((id) => [id, { name: id, slack: [`U0${id.toUpperCase()}`], approver: true }]);

/** An application as `muster.yaml` has it when nothing is left open. */
function applicationOf(app: Deployed, estate: Estate) {
  const both = <T>(of: (side: Side) => T) => ({ home: of('home'), standby: of('standby') });
  const place = (name: string, hasUsers: boolean) => (side: Side) => {
    const { cluster, group, targetGroupArn } = namesOf(app, estate, side);
    const where = app.kind === 'ecs' ? { cluster, service: name } : { group };
    return { ...where, ...(hasUsers ? { targetGroupArn } : {}) };
  };
  const target = (side: Side) => {
    const { host, region } = namesOf(app, estate, side);
    return { target: host, zoneId: BALANCER_ZONES[region] };
  };
  return {
    home: estate.home,
    standby: estate.standby,
    database:
      app.database === 'none'
        ? { kind: 'none' }
        : {
            kind: 'aurora-global',
            globalCluster: globalClusterOf(app),
            ...both((side) => namesOf(app, estate, side).database),
            maxLoss_s: 60,
          },
    services: app.services.map(({ name, active, idle }, index) => ({
      kind: app.kind,
      name,
      ...both(place(name, index === 0)),
      active,
      idle,
    })),
    traffic: { strategy: 'record', record: recordOf(app), hostedZoneId: ZONE.id, ttl_s: 60, ...both(target) },
    verify: { healthUrl: `https://${recordOf(app)}${app.healthPath}`, resolvers: ['1.1.1.1', '8.8.8.8'] },
  };
}

/** All applications, by their names. */
export const applicationsOf = (estate: Estate) =>
  Object.fromEntries(estate.applications.map((app) => [app.name, applicationOf(app, estate)]));

/** Returns the draft that `muster discover --offline` writes from the estate's Terraform states. */
export async function discovered(estate: Estate): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-estate-'));
  try {
    const stateFiles = await Promise.all(
      statesOf(estate).map(async ({ name, text }) => {
        const file = join(folder, name);
        await writeFile(file, text);
        return file;
      }),
    );
    const survey = await runDiscovery({ pair: estate, stateFiles, isOffline: true }, NO_ANSWERS);
    if (typeof survey === 'number') throw new Error(`it ended with status ${survey}`);
    return survey.text;
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** Fills in every key that `muster discover` has marked FILL IN, as a person who knows the estate would. */
export function filledIn(text: string, estate: Estate): string {
  const document = parseDocument(text);
  const open: PropertyKey[][] = [];
  visit(document, {
    Pair: (_, pair, parents) => {
      if (isScalar(pair.value) && pair.value.value === null) open.push(pathOf([...parents, pair]));
    },
  });
  for (const path of open) {
    // Of an application without a database more is open than there is.
    const [, name, part] = path;
    const isNone = part === 'database' && deployedAs(String(name), estate).database === 'none';
    if (isNone) document.setIn(path.slice(0, 3), { kind: 'none' });
    else document.setIn(path, valueAt(path, document.toJS(), estate));
  }
  return String(document);
}

/** `applications.till.services.0.idle`, as keys and numbers. */
function pathOf(nodes: readonly unknown[]): PropertyKey[] {
  return nodes.flatMap((node, index): PropertyKey[] => {
    const { key, items } = node as { key?: unknown; items?: unknown[] };
    if (isScalar(key)) return [String(key.value)];
    return isMap(node) || items === undefined ? [] : [items.indexOf(nodes[index + 1])];
  });
}

type Json = Readonly<Record<string, unknown>>;

function valueAt(path: readonly PropertyKey[], written: Json, estate: Estate): unknown {
  const top: Json = {
    slack: { team_id: 'T0TEAM', app_id: 'A0APP', channel: 'C0CHANNEL' },
    people: Object.fromEntries(PEOPLE),
  };
  const [first, name, ...rest] = path;
  if (first !== 'applications') return at(top, path);
  const one = at(written, [first, String(name)]) as Json;
  const known = applicationOf(deployedAs(String(name), estate), estate);
  if (rest[0] !== 'services' || rest.length === 1) return at(known, rest);
  // Services stand in another order, or some are missing: its place at home says which it is.
  const place = JSON.stringify(at(one, [...rest.slice(0, 2), 'home']));
  return at(known.services.find((each) => JSON.stringify(each.home) === place) ?? {}, rest.slice(2));
}

/** The application that `muster discover` calls by this name. */
function deployedAs(name: string, { applications }: Estate): Deployed {
  const app = applications.find((each) => name.includes(each.name)) ?? applications[0];
  if (app === undefined) throw new Error('an estate without an application');
  return app;
}

const at = (from: unknown, path: readonly PropertyKey[]): unknown =>
  path.reduce<unknown>((value, key) => (value as Record<PropertyKey, unknown> | undefined)?.[key], from);
