import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { getShop } from '../../core/fixture.ts';
import { runDoctor } from '../doctor-checks.ts';
import { type CliWorld, openCliWorld } from '../world.ts';

const STANDBY = 'us-west-2';
const sizes = { active: { min: 2, desired: 4, max: 8 }, idle: { min: 0, desired: 0, max: 2 } };
const batch = { kind: 'ec2', name: 'batch', home: { group: 'batch' }, standby: { group: 'batch' }, ...sizes } as const;
const app: ApplicationConfig = { ...getShop(), services: [...getShop().services, batch] };

let cli: CliWorld;
beforeAll(async () => {
  // The world is older than the test, so that Route 53 has probed the flag.
  cli = await openCliWorld((config) => ({ ...config, applications: { shop: app } }), 600_000);
  Object.assign(process.env, cli.environment);
});
afterAll(() => cli.close());

const NOT_CHECKED =
  'skipped: not checked: the variables of its instances that user data does not spell out; the subnets of batch';

const listTroubles = async (changed = app) =>
  (await runDoctor(changed)).flatMap(({ status, what }) => (status === 'ok' ? [] : `${status}: ${what}`));

test('doctor reports a quota, AMI or launch template that blocks the standby’s Auto Scaling group', async () => {
  const { services, endpoint } = cli.world;
  expect(await listTroubles()).toEqual([NOT_CHECKED]);
  const groups = await endpoint.invoke(
    STANDBY,
    'auto-scaling',
    'DescribeAutoScalingGroups',
    {},
    { name: 'person:ana', region: undefined },
  );
  const [template = ''] = /lt-[0-9a-f]+/.exec(JSON.stringify(groups)) ?? [];
  const image = template.replace('lt-', 'ami-');
  services.quotas.seedQuota(STANDBY, 'ec2', 'L-1216C47A', undefined);
  services.ec2.putImage(STANDBY, image, undefined);
  expect(await listTroubles()).toEqual([
    `bad: the image ${image} of Auto Scaling group batch in us-west-2 is missing`,
    'bad: EC2 (On-Demand Standard instances) in us-west-2 may run 5 vCPUs, and what leaves us-east-1 needs 8',
  ]);

  cli.deny = ({ service }) => service === 'service-quotas';
  expect(
    await listTroubles({ ...app, readiness: { leaveOut: [{ check: 'images', why: 'built on demand' }] } }),
  ).toEqual([
    'skipped: no permission for servicequotas:GetServiceQuota in us-west-2',
    NOT_CHECKED,
    'skipped: skipped: the check images (readiness.leaveOut)',
  ]);
  cli.deny = () => false;

  services.ec2.putLaunchTemplate(STANDBY, template, undefined);
  expect(await listTroubles()).toEqual([
    `bad: version 1 of the launch template ${template} of Auto Scaling group batch in us-west-2 does not exist`,
  ]);
});
