import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { splitByEntrance } from '../../../core/base/config/entrances.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import { parseConfig } from '../../../core/config/parse.ts';

type Raw = ReturnType<typeof parse>;
type Change = (store: Raw, file: Raw) => unknown;
const ROLE = 'arn:aws:iam::444455556666:role/read-zone';
const LONG_ROLE = `arn:aws:iam::444455556666:role/${'r'.repeat(59)}`;

function parseChanged(change: Change) {
  const file = parse(readFileSync('examples/configs/names.yaml', 'utf8'));
  file.account = '111122223333';
  file.applications.store.traffic.entrances[0].hostedZoneId = undefined;
  change(file.applications.store, file);
  return parseConfig(stringify(file, { aliasDuplicateObjects: false }));
}

function listProblems(change: Change): readonly string[] {
  const result = parseChanged(change);
  return result.ok ? [] : result.failure.map(({ key, fix }) => `${key}: ${fix}`);
}

const inTraffic =
  (keys: Raw): Change =>
  (store) =>
    Object.assign(store.traffic, keys);
const inEntrance =
  (index: number, keys: Raw): Change =>
  (store) =>
    Object.assign(store.traffic.entrances[index], keys);
const byRecord = inTraffic({
  strategy: 'record',
  flag: undefined,
  healthCheckId: undefined,
  recordsInStack: undefined,
});
const addWiki =
  (keys: Raw, account?: string): Change =>
  ({ home, standby }, file) => {
    file.applications.wiki = {
      home,
      standby,
      mode: 'observe',
      account: account && { id: account, externalId: 'wiki-7f3a' },
      database: 'none',
      traffic: {
        strategy: 'record',
        record: 'wiki.example.org',
        hostedZoneId: 'Z0EXAMPLEORG',
        home: { target: `wiki-1.${home}.elb.amazonaws.com` },
        standby: { target: `wiki-2.${standby}.elb.amazonaws.com` },
        ...keys,
      },
      verify: { healthUrl: 'https://wiki.example.org/health' },
    };
  };
const NAME_SWITCH = {
  kind: 'route53-name',
  name: 'db',
  record: 'db.example.org',
  hostedZoneId: 'Z0EXAMPLEORG',
  home: 'a.example.org',
  standby: 'b.example.org',
};

test.each<[string, Change, RegExp]>([
  ['a role’s name', inEntrance(1, { zoneRole: 'read-zone' }), /zoneRole: .*a role's ARN/],
  ['a wildcard', inEntrance(1, { zoneRole: `${ROLE}*` }), /zoneRole: .*a role's ARN/],
  ['a user', inEntrance(1, { zoneRole: ROLE.replace(':role', ':user') }), /zoneRole: .*a role's ARN/],
  ['another partition', inEntrance(1, { zoneRole: ROLE.replace('aws', 'aws-cn') }), /zoneRole: .*another partition/],
  ['the own account', inEntrance(1, { zoneRole: 'arn:aws:iam::111122223333:role/a' }), /zoneRole: remove it/],
  ['a role without a zone', inEntrance(0, { zoneRole: ROLE }), /zoneRole: add the hostedZoneId/],
  [
    'the main zone’s role in an entrance',
    inEntrance(0, { hostedZoneId: 'Z0EXAMPLECOM', zoneRole: ROLE }),
    /write it as traffic.zoneRole/,
  ],
  ['two roles for one zone', addWiki({ zoneRole: `${ROLE}-2` }), /wiki.traffic.zoneRole: make it the same as/],
  ['a foreign zone without its role', addWiki({}), /wiki.traffic.hostedZoneId: add `zoneRole: arn/],
  [
    'an entrance’s zone in two accounts',
    (...args) => [addWiki({}, '222233334444'), inEntrance(1, { zoneRole: undefined })].map((change) => change(...args)),
    /lives in another.*names.md#a-zone/,
  ],
  [
    'no room for -write',
    (...args) => [byRecord, inEntrance(1, { zoneRole: LONG_ROLE })].map((change) => change(...args)),
    /zoneRole: choose a name of at most 58/,
  ],
  ['records in the stack', inTraffic({ recordsInStack: undefined }), /recordsInStack: write `recordsInStack: false`/],
  ['a test record', inTraffic({ zoneRole: ROLE }), /drill.record: remove it/],
  [
    'a switch in that zone',
    (store) => Object.assign(store, { switches: [NAME_SWITCH] }),
    /switches.*changes no record/,
  ],
])('validation refuses %s', (_, change, text) => {
  expect(listProblems(change)).toEqual([expect.stringMatching(text)]);
});

test.each<[string, Change]>([
  ['the strategy record', byRecord],
  ['a long name of a role that only reads', inEntrance(1, { zoneRole: LONG_ROLE })],
  ['an observed application with the strategy record', addWiki({ zoneRole: ROLE })],
  ['an application of a third account', addWiki({ zoneRole: ROLE }, '222233334444')],
  ['an application of the zone’s own account', addWiki({}, '444455556666')],
])('%s may share the zone', (_, change) => {
  expect(listProblems(change)).toEqual([]);
});

test('an entrance inherits the role only together with the zone', () => {
  const result = parseChanged((store) => {
    store.drill.record = undefined;
    store.traffic.zoneRole = ROLE;
    store.traffic.entrances[1].zoneRole = undefined;
  });
  const { traffic } = (result.ok && result.value.config.applications['store']) || expect.unreachable();
  expect(splitByEntrance(requireZone(traffic)).map(({ zoneRole }) => zoneRole)).toEqual([ROLE, ROLE, undefined]);
});
