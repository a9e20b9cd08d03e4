import { parse, stringify } from 'yaml';
import { EXAMPLE_YAML, HOME, STANDBY } from '../fixture.ts';

const UUIDS = ['0d2f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f', '1d2f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f'];
export const elb = (what: string, region = STANDBY): string =>
  `arn:aws:elasticloadbalancing:${region}:111122223333:${what}`;

/** The example with every optional key written out too. */
export const FULL = ((): string => {
  const raw = parse(EXAMPLE_YAML);
  raw.paging = { topicArn: `arn:aws:sns:${STANDBY}:111122223333:on-call` };
  raw.approvals.promote.page_minutes = [3, 7];
  raw.applications.shop.prewarm = true;
  raw.applications.shop.prewarmKept_minutes = 60;
  raw.slack.approverGroup = 'S0ONCALL';
  raw.applications.shop.restartTasks = true;
  raw.applications.shop.services.push({
    kind: 'ec2',
    name: 'batch',
    home: { group: 'batch', targetGroupArn: elb('targetgroup/batch/0', HOME) },
    standby: { group: 'batch', targetGroupArn: elb('targetgroup/batch/1') },
    active: { min: 1, desired: 1, max: 2 },
    idle: { min: 0, desired: 0, max: 2 },
  });
  raw.applications.shop.services[1].worker = true;
  raw.applications.shop.listener = {
    arn: elb('listener/app/shop/0/1'),
    activeTargetGroupArn: elb('targetgroup/shop-web/1'),
  };
  raw.applications.shop.fence = { listeners: [elb('listener/app/shop/2/3', HOME)] };
  raw.applications.shop.workers = [
    { kind: 'eventbridge-rule', name: 'nightly', home: { name: 'a', bus: 'b' }, standby: { name: 'a', bus: 'b' } },
    {
      kind: 'schedule',
      name: 'hourly',
      home: { name: 'a', group: 'g', roleName: 'jobs/a' },
      standby: { name: 'a', group: 'g', roleName: 'jobs/a' },
    },
    { kind: 'event-source-mapping', name: 'queue', home: { uuid: UUIDS[0] }, standby: { uuid: UUIDS[1] } },
  ];
  const { home, standby, verify } = structuredClone(raw.applications.shop);
  raw.applications.plain = {
    home,
    standby,
    verify,
    services: [],
    database: { kind: 'none' },
    traffic: { ...structuredClone(raw.applications.shop.traffic), strategy: 'record', record: 'plain.example.com' },
  };
  for (const key of ['flag', 'healthCheckId', 'interval_s', 'threshold']) delete raw.applications.plain.traffic[key];
  raw.account = '999988887777';
  for (const app of Object.values<Record<string, unknown>>(raw.applications)) {
    app['account'] = { id: '111122223333', externalId: 'shop-7f3a' };
  }
  return stringify(raw);
})();
