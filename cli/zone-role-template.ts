import { parseArgs } from 'node:util';
import type { Config } from '../core/base/config/schema.ts';
import { listForeignZones, toWriteRole, ZONE_ROLE_GUIDE } from '../core/base/config/zone-roles.ts';
import { groupBy } from '../core/base/group-by.ts';
import { fillPlaceholders } from '../core/base/placeholders.ts';
import { listForeignEntrances } from '../core/traffic/record/rules.ts';
import { buildGlobalArn } from '../infra/deployment-target.ts';
import { type Grant, unique } from '../infra/grants/grant.ts';
import { allowChangeRecords } from '../infra/grants/record.ts';
import { getZoneArn } from '../infra/grants/traffic.ts';
import { readConfig } from './config-file.ts';
import { printHelp, runWithUsageErrors, UsageError } from './usage.ts';

const USAGE = `usage: muster zone-role [ARN] [--config FILE]

  Prints the CloudFormation template with which the owner of a zone in another account creates its zoneRole. With the strategy record, it also has the role that may change the names of muster.yaml, and no others.
  ARN            the zoneRole, if muster.yaml has several
  --config FILE  the configuration (default: muster.yaml)

exit status: 0 printed, 2 wrong usage`;

const OPTIONS = { config: { type: 'string', default: 'muster.yaml' }, help: { type: 'boolean', short: 'h' } } as const;

export const zoneRoleCommand = (args: readonly string[]): Promise<number> =>
  runWithUsageErrors('zone-role', USAGE, async () => {
    const { values, positionals } = parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true });
    if (values.help) printHelp(USAGE);
    else console.log(JSON.stringify(buildZoneTemplate(await readConfig(values.config), positionals), null, 2));
    return 0;
  });

function chooseRole(roles: readonly string[], named: readonly string[]): string {
  if (roles.length === 0)
    throw new UsageError('muster.yaml has no zoneRole', `First write the new role's ARN there: ${ZONE_ROLE_GUIDE}.`);
  const [role = '', ...others] = named.length === 0 ? roles : named;
  if (roles.includes(role) && others.length === 0) return role;
  throw new UsageError(`name one zoneRole of muster.yaml: ${roles.join(' or ')}`);
}

export function buildZoneTemplate({ account, applications }: Config, named: readonly string[] = []): object {
  const apps = Object.values(applications);
  const zones = apps.flatMap((app) => listForeignZones(app.traffic).map((zone) => ({ ...zone, app })));
  const role = chooseRole(unique(zones.map(({ zoneRole }) => zoneRole)), named);
  const ownZones = zones.filter(({ zoneRole }) => zoneRole === role);

  // People run the scripts and adopt-record with the credentials of the application's account.
  const trusted = [{ Ref: 'MusterAccount' }, ...unique(ownZones.flatMap(({ app }) => app.account?.id ?? []))];
  const readGrants = [
    allow(['GetHostedZone', 'ListResourceRecordSets', 'ListResourceRecordSetProtections'], ownZones.map(getZoneArn)),
    allow(['GetHealthCheck', 'GetHealthCheckStatus'], [buildGlobalArn('route53', 'healthcheck/*')]),
  ];

  // Each zone has its own statements, so that a name is allowed only there.
  const entrances = apps.flatMap(({ traffic }) => listForeignEntrances(traffic)).filter((one) => one.zoneRole === role);
  const writeGrants = [
    ...[...groupBy(entrances, getZoneArn).values()].flatMap(allowChangeRecords),
    allow(['GetChange'], [buildGlobalArn('route53', 'change/*')]),
  ];

  const template = {
    Description: 'The roles with which Muster reaches hosted zones of this account',
    // Older versions of cfn-lint do not know ListResourceRecordSetProtections.
    Metadata: { 'cfn-lint': { config: { ignore_checks: ['W3037'] } } },
    Parameters: { MusterAccount: { Type: 'String', AllowedPattern: '\\d{12}', Default: account } },
    Resources: {
      Read: buildRole(role, trusted, readGrants),
      ...(entrances.length > 0 && { Write: buildRole(toWriteRole(role), trusted, writeGrants) }),
    },
  };
  return fillPlaceholders(template, { partition: role.split(':')[1] ?? '' });
}

const allow = (actions: readonly string[], resources: readonly string[]): Omit<Grant, 'sid'> => ({
  actions: actions.map((action) => `route53:${action}`),
  resources: unique(resources),
});

const toPolicy = (statements: readonly object[]): object => ({
  Version: '2012-10-17',
  Statement: statements.map((statement) => ({ Effect: 'Allow', ...statement })),
});

function buildRole(arn: string, trusted: readonly unknown[], grants: readonly Omit<Grant, 'sid'>[]): object {
  const [, Path, RoleName] = /:role(.*\/)(.+)$/.exec(arn) ?? [];
  const statements = grants.map((one) => ({ Action: one.actions, Resource: one.resources, Condition: one.conditions }));
  const AssumeRolePolicyDocument = toPolicy([{ Action: 'sts:AssumeRole', Principal: { AWS: trusted } }]);
  const Policies = [{ PolicyName: 'muster', PolicyDocument: toPolicy(statements) }];
  return { Type: 'AWS::IAM::Role', Properties: { Path, RoleName, AssumeRolePolicyDocument, Policies } };
}
