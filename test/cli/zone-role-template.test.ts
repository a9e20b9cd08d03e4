import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { buildZoneTemplate } from '../../cli/zone-role-template.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { parseConfigOrThrow } from '../sim/small-file.ts';

const ROLE = 'arn:aws:iam::444455556666:role/muster-dns';
const OTHER_ROLE = 'arn:aws:iam::777788889999:role/dns/other';
const readExample = (name: string): string => readFileSync(`examples/configs/${name}.yaml`, 'utf8');

/** The example with a wildcard, and with an entrance in another zone. */
function buildConfig(zoneRole = ROLE): Config {
  const file = parse(readExample('dns-account'));
  const { traffic } = file.applications.store;
  const [home, standby] = [traffic.home, traffic.standby].map(({ target }) => ({ target: `api-${target}` }));
  traffic.names = ['*.store.example.com'];
  traffic.entrances = [{ record: 'api.example.org', hostedZoneId: 'Z0ORG', zoneRole, home, standby }];
  return parseConfigOrThrow(JSON.stringify(file));
}

const readRoles = (config: Config, ...named: string[]) =>
  JSON.parse(JSON.stringify(buildZoneTemplate(config, named))).Resources;

// Route 53 Developer Guide, "Using IAM policy conditions for fine-grained access control": no trailing dot, and `*` is `\052`.
test('the role that writes may only UPSERT each name, in its own zone', () => {
  const { RoleName, Policies } = readRoles(buildConfig()).Write.Properties;
  const toStatement = (zoneId: string, names: readonly string[]) => ({
    Effect: 'Allow',
    Action: ['route53:ChangeResourceRecordSets'],
    Resource: [`arn:aws:route53:::hostedzone/${zoneId}`],
    Condition: {
      'ForAllValues:StringEquals': {
        'route53:ChangeResourceRecordSetsNormalizedRecordNames': names,
        'route53:ChangeResourceRecordSetsRecordTypes': ['A', 'AAAA', 'CNAME'],
        'route53:ChangeResourceRecordSetsActions': ['UPSERT'],
      },
    },
  });
  const statements: { Action: string[] }[] = Policies[0].PolicyDocument.Statement;
  expect(RoleName).toBe('muster-dns-write');
  expect(statements.filter(({ Action }) => Action.some((action) => !/:(Get|List)/.test(action)))).toEqual([
    toStatement('Z0123456789ABC', ['store.example.com', '\\052.store.example.com']),
    toStatement('Z0ORG', ['api.example.org']),
  ]);
});

test('with the strategy stop, no role writes', () => {
  expect(Object.keys(readRoles(parseConfigOrThrow(readExample('names'))))).toEqual(['Read']);
});

test('a template has only the zones of the named role', () => {
  const roles = readRoles(buildConfig(OTHER_ROLE), OTHER_ROLE);
  expect(roles.Write.Properties).toMatchObject({ Path: '/dns/', RoleName: 'other-write' });
  expect(JSON.stringify(roles)).not.toMatch(/Z0123456789ABC|store\.example/);
});

test.each([[[]], [['muster-dns']], [[ROLE, OTHER_ROLE]]])('with two roles, the arguments %j are refused', (named) => {
  expect(() => buildZoneTemplate(buildConfig(OTHER_ROLE), named)).toThrow(`${ROLE} or ${OTHER_ROLE}`);
});

test('a file without a zoneRole is refused', () => {
  expect(() => buildZoneTemplate(parseConfigOrThrow(readExample('aurora')))).toThrow('has no zoneRole');
});
