import { stringify } from 'yaml';
import { formatConfigProblem } from '../../core/base/config/problem.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { parseConfig } from '../../core/config/parse.ts';

const account = '111122223333';
const targetGroup = (region: string): string =>
  `arn:aws:elasticloadbalancing:${region}:${account}:targetgroup/till/0123456789abcdef`;

/** The smallest application that a team could write by hand: only keys without a default. */
export const TILL = {
  home: 'eu-west-1',
  standby: 'eu-central-1',
  database: { kind: 'aurora-global', globalCluster: 'till', home: 'till-a', standby: 'till-b', maxLoss_s: 60 },
  services: [
    {
      kind: 'ecs',
      name: 'web',
      home: { cluster: 'till', service: 'web', targetGroupArn: targetGroup('eu-west-1') },
      standby: { cluster: 'till', service: 'web', targetGroupArn: targetGroup('eu-central-1') },
      active: { min: 2, desired: 2, max: 4 },
      idle: { min: 1, desired: 1, max: 2 },
    },
  ],
  traffic: {
    strategy: 'record',
    record: 'till.example.com',
    hostedZoneId: 'Z0TILL',
    ttl_s: 60,
    home: { target: 'till-a.eu-west-1.elb.amazonaws.com', zoneId: 'Z32O12XQLNTSW2' },
    standby: { target: 'till-b.eu-central-1.elb.amazonaws.com', zoneId: 'Z215JYRZR1TBD5' },
  },
  verify: { healthUrl: 'https://till.example.com/healthz', resolvers: ['1.1.1.1'] },
};

const FILE = {
  version: 1,
  slack: { team_id: 'T0TILL', app_id: 'A0TILL', channel: 'C0TILL' },
  people: Object.fromEntries(
    ['eva', 'max', 'kim'].map((id) => [id, { name: id, slack: [`U0${id.toUpperCase()}`], approver: true }]),
  ),
  approvals: {},
};

/** Parses the text of a `muster.yaml`, and throws with all of its problems. */
export function parseConfigOrThrow(text: string): Config {
  const result = parseConfig(text);
  if (result.ok) return result.value.config;
  throw new Error(`${result.failure.map((problem) => formatConfigProblem(problem)).join('\n')}\n\n${text}`);
}

/** Builds a configuration whose only application is `till`. `more` adds or replaces top-level keys. */
export const fileOf = (till: object = TILL, more: object = {}): Config =>
  parseConfigOrThrow(stringify({ ...FILE, applications: { till }, ...more }, { aliasDuplicateObjects: false }));
