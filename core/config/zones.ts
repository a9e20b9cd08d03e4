import { getRegionPartition } from '../base/config/regions.ts';
import type { ApplicationConfig, Config, KeyProblem } from '../base/config/schema.ts';
import { hasZone } from '../base/config/traffic-zone.ts';
import {
  findZoneRole,
  listZoneRoles,
  parseRoleAccount,
  toWriteRole,
  ZONE_ROLE_GUIDE,
} from '../base/config/zone-roles.ts';
import { mayMove } from '../base/mode.ts';
import { getTrafficRules } from '../traffic/kinds.ts';

const SUBZONE_GUIDE = 'docs/guides/names.md#a-delegated-subzone';

/** A mapping of muster.yaml that may name a hosted zone: `traffic`, or one of its entrances. */
interface ZoneUse {
  readonly appName: string;
  readonly app: ApplicationConfig;
  /** The application's account. Undefined if muster.yaml does not name it. */
  readonly account: string | undefined;
  readonly path: readonly (string | number)[];
  readonly hostedZoneId: string | undefined;
  readonly zoneRole: string | undefined;
}

/** Checks in which account each hosted zone is, and that only a move of users writes in another account's zone. */
export function checkZones(config: Config): readonly KeyProblem[] {
  const entries = Object.entries(config.applications);
  const uses = entries.flatMap(([appName, app]) => listZoneUses(appName, app, config));
  return [
    ...uses.flatMap((use) => {
      const fix = findRoleFix(use, uses);
      return fix === undefined ? checkOwner(use, uses) : { path: [...use.path, 'zoneRole'], value: use.zoneRole, fix };
    }),
    ...entries.flatMap(([appName, app]) =>
      [...checkRecordWriters(app), ...checkNameSwitches(app, app.account?.id ?? config.account, uses)].map(
        (problem) => ({ ...problem, path: ['applications', appName, ...problem.path] }),
      ),
    ),
  ];
}

function listZoneUses(appName: string, app: ApplicationConfig, config: Config): readonly ZoneUse[] {
  const { traffic } = app;
  if (!hasZone(traffic)) return [];
  return [traffic, ...(traffic.entrances ?? [])].map(({ hostedZoneId, zoneRole }, index) => ({
    appName,
    app,
    account: app.account?.id ?? config.account,
    path: ['applications', appName, 'traffic', ...(index === 0 ? [] : ['entrances', index - 1])],
    hostedZoneId,
    zoneRole,
  }));
}

function findRoleFix({ app, account, hostedZoneId, zoneRole }: ZoneUse, uses: readonly ZoneUse[]): string | undefined {
  if (zoneRole === undefined) return undefined;
  if (hostedZoneId === undefined)
    return 'add the hostedZoneId of the zone that it reads, or write it as traffic.zoneRole: this entrance is in the zone of traffic.hostedZoneId';
  if (hasZone(app.traffic) && hostedZoneId === app.traffic.hostedZoneId && app.traffic.zoneRole === undefined)
    return 'write it as traffic.zoneRole: the main entrance is in the same zone';
  const partition = getRegionPartition(app.standby).replace(/^(?!aws)/, 'aws-');
  if (!zoneRole.startsWith(`arn:${partition}:`))
    return `name a role whose ARN begins with arn:${partition}: Muster runs in ${app.standby}, and cannot assume a role of another partition`;
  if (parseRoleAccount(zoneRole) === account)
    return `remove it, or name a role of the zone's account: the application itself lives in account ${account}`;
  const first = uses.find((use) => use.hostedZoneId === hostedZoneId && use.zoneRole !== undefined);
  if (first !== undefined && first.zoneRole !== zoneRole)
    return `make it the same as ${first.path.join('.')}.zoneRole: Muster reads the zone ${hostedZoneId} through one role`;
  if (mayMove(app) && getTrafficRules(app.traffic).rewrittenNames.length > 0 && /[^/]{65}$/.test(toWriteRole(zoneRole)))
    return 'choose a name of at most 58 characters: the role that changes records adds -write to it, and IAM allows 64';
  return undefined;
}

/** Returns the use whose role shows that a zone is outside `account`. */
const findForeignUse = (zoneId: string, account: string | undefined, uses: readonly ZoneUse[]): ZoneUse | undefined =>
  uses.find(
    ({ hostedZoneId, zoneRole }) =>
      hostedZoneId === zoneId && zoneRole !== undefined && parseRoleAccount(zoneRole) !== account,
  );

/** A hosted zone belongs to one account. An application of any other account needs the zone's role. */
function checkOwner(use: ZoneUse, uses: readonly ZoneUse[]): readonly KeyProblem[] {
  const { appName, app, account, hostedZoneId: value } = use;
  const lacksRole = (other: ZoneUse): boolean =>
    other.hostedZoneId === value && findZoneRole(other.app.traffic, value ?? '') === undefined;
  if (value === undefined || !lacksRole(use)) return [];
  const path = [...use.path, 'hostedZoneId'];
  const foreign = findForeignUse(value, account, uses);
  if (foreign !== undefined) {
    const fix = `add \`zoneRole: ${foreign.zoneRole}\` beside it: ${foreign.path.join('.')}.zoneRole says that this zone is in another account`;
    return [{ path, value, fix }];
  }
  const owner = uses.find(lacksRole) ?? use;
  if (owner.app.account?.id === app.account?.id) return [];
  const fix = `name one in the account of ${appName}: applications.${owner.appName}, which lives in another, has it already. Or share it with zoneRole (${ZONE_ROLE_GUIDE})`;
  return [{ path, value, fix }];
}

function checkRecordWriters({ traffic, drill }: ApplicationConfig): readonly KeyProblem[] {
  if (!hasZone(traffic) || listZoneRoles(traffic).length === 0) return [];
  const problems: KeyProblem[] = [];
  if ('flag' in traffic && traffic.recordsInStack !== false) {
    const fix = `write \`recordsInStack: false\`: the stack Stop cannot create records in the account of a zoneRole (${ZONE_ROLE_GUIDE})`;
    problems.push({ path: ['traffic', 'recordsInStack'], value: traffic.recordsInStack, fix });
  }
  if (drill?.record !== undefined && traffic.zoneRole !== undefined) {
    const fix = 'remove it: a drill changes no record in the account of a zoneRole, and needs none there';
    problems.push({ path: ['drill', 'record'], value: drill.record, fix });
  }
  return problems;
}

const checkNameSwitches = (
  { switches = [] }: ApplicationConfig,
  account: string | undefined,
  uses: readonly ZoneUse[],
): readonly KeyProblem[] =>
  switches.flatMap((config, index) => {
    if (!('hostedZoneId' in config) || findForeignUse(config.hostedZoneId, account, uses) === undefined) return [];
    const fix = `name a zone of the application's account: this one has a zoneRole, and a switch changes no record in another account (${SUBZONE_GUIDE})`;
    return { path: ['switches', index, 'hostedZoneId'], value: config.hostedZoneId, fix };
  });
