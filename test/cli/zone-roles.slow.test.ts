import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { checkApplications } from '../../cli/doctor/applications.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { requireZone } from '../../core/base/config/traffic-zone.ts';
import { withEntrances } from '../../sandbox/rehearsal/scenarios/entrances.ts';
import { createDirectReader } from '../../sandbox/world/kinds/site.ts';
import { withZoneRole, ZONE_ROLE, ZONE_ROLE_FAULTS } from '../../sandbox/world/zone-role.ts';
import { buildShape } from '../sim/stories/shape.ts';
import { type CliWorld, openCliWorld } from './world.ts';

const WITHOUT_ROLE = buildShape(['no-db', 'ecs', 'stop']);
let cli: CliWorld;
beforeAll(async () => {
  cli = await openCliWorld(() => withZoneRole(withEntrances(2)(WITHOUT_ROLE)));
  Object.assign(process.env, cli.environment);
  await writeFile(join(cli.folder, 'muster.yaml'), cli.yaml);
});
afterAll(() => cli.close());

const runDoctor = async (config: Config) =>
  (await checkApplications(config, '111122223333', true)).filter(({ what }) => /\bzone\b|record|route53/.test(what));

async function listAuditFindings(): Promise<readonly string[]> {
  const { out } = await cli.muster(['audit', '--config', 'muster.yaml', '--json']);
  const findings: readonly { verdict: string; what: string }[] = JSON.parse(out).applications[0].findings;
  return findings.map(({ verdict, what }) => `${verdict}: ${what}`).filter((text) => /\bzone\b|route53/.test(text));
}

test('doctor, audit and adopt-record read the zone through its role', async () => {
  expect(new Set((await runDoctor(cli.config)).map(({ status }) => status))).toEqual(new Set(['ok']));
  expect(await listAuditFindings()).toEqual([]);
  expect(await cli.muster(['adopt-record', 'shop'])).toMatchObject({
    status: 0,
    out: expect.stringContaining('is there already'),
  });
});

test('doctor and audit say "not checked" if the caller may not assume the role', async () => {
  onTestFinished(ZONE_ROLE_FAULTS.refused(cli.world, ZONE_ROLE));
  const what = `the zone of ${ZONE_ROLE} was not checked, because you may not assume that role`;
  expect((await runDoctor(cli.config)).filter(({ status }) => status !== 'ok')).toMatchObject([
    { status: 'skipped', what },
    { status: 'skipped', what: expect.stringContaining('the names in some hosted zones') },
  ]);
  expect(await listAuditFindings()).toEqual([`unknown: ${what}`]);
});

test('without the key, the zone is denied, and doctor names the key', async () => {
  expect(await runDoctor(WITHOUT_ROLE)).toContainEqual(
    expect.objectContaining({
      todo: expect.stringContaining('If the zone is in another account, set traffic.zoneRole'),
    }),
  );
});

test('doctor finds a name in the other account’s zone that a promote would leave behind', async () => {
  const { world } = cli;
  const [app = expect.unreachable()] = world.applications;
  const { hostedZoneId: HostedZoneId, home } = requireZone(app.config.traffic);
  const ResourceRecordSet = {
    Name: 'old.example.com',
    Type: 'CNAME',
    TTL: 60,
    ResourceRecords: [{ Value: home.target }],
  };
  createDirectReader(world, app)(
    'us-east-1',
    world.accounts.ofZone(app.config).route53.service,
    'ChangeResourceRecordSets',
    {
      HostedZoneId,
      ChangeBatch: { Changes: [{ Action: 'CREATE', ResourceRecordSet }] },
    },
  );
  const findings = await checkApplications(cli.config, '111122223333', true);
  expect(findings.map(({ what }) => what)).toContainEqual(expect.stringContaining('old.example.com points to'));
});
