import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { Audit } from '../../../cli/audit/result.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { withEntrances } from '../../../sandbox/rehearsal/scenarios/entrances.ts';
import { serve } from '../audit-servers.ts';
import { type CliWorld, openCliWorld } from '../world.ts';

const REGIONS = ['--home', 'us-east-1', '--standby', 'us-west-2'];
const NAMES = ['shop.example.com', 'api.example.org', 'admin.example.com'];
const TIMEOUT = { timeout: 360_000 };
let cli: CliWorld;

/** The account has three load balancers in two zones, and each task's variable names its region's cluster. */
beforeAll(async () => {
  cli = await openCliWorld(
    (config) =>
      changeShop(withEntrances(2)(config), (shop) => {
        const admin = JSON.parse(JSON.stringify(shop.services.at(-1)).replaceAll(/\bapi\b/g, 'admin'));
        return { ...shop, services: [...shop.services, admin] };
      }),
    600_000,
  );
  const { ecs, rds } = cli.world.services;
  const describe = ecs.service.operations['DescribeTaskDefinition'];
  const withVariable: typeof describe = (input, call) => {
    const answer = JSON.parse(JSON.stringify(describe?.(input, call)));
    const value = rds.endpointOf(call.region, call.region === 'us-east-1' ? 'shop-use1' : 'shop-usw2');
    answer.taskDefinition.containerDefinitions[0].environment.push({ name: 'DB_HOST', value });
    return answer;
  };
  Object.assign(ecs.service.operations, { DescribeTaskDefinition: withVariable });
}, TIMEOUT.timeout);
afterAll(() => cli.close());

const read = (file: string): Promise<string> => readFile(join(cli.folder, file), 'utf8');

test(
  'with three load balancers on one cluster, init, validate and rehearse pass without an edit',
  TIMEOUT,
  async () => {
    const approvers = ['Ana', 'Bo', 'Chen'].flatMap((name) => ['--approver', name]);
    expect(await cli.muster(['init', ...REGIONS, ...approvers])).toMatchObject({ status: 0 });
    const text = await read('muster.yaml');
    expect(text).toContain('# Written by `muster init`');
    expect(Object.values(parse(text).applications)).toMatchObject([
      { traffic: { record: NAMES[0], entrances: NAMES.slice(1).map((record) => ({ record })) } },
    ]);
    expect(await cli.muster(['validate'])).toMatchObject({ status: 0 });
    expect(await cli.muster(['rehearse', '--json'], {}, TIMEOUT.timeout)).toMatchObject({ status: 0 });
  },
);

test('discover leaves out a load balancer by its own name, and refuses an unknown one', TIMEOUT, async () => {
  const discover = (name: string) => cli.muster(['discover', ...REGIONS, '--out', '-', '--leave-out', name]);
  expect(parse((await discover('api')).out).applications.shop.traffic.entrances).toMatchObject([{ record: NAMES[2] }]);
  expect(await discover('apu')).toMatchObject({ status: 2, err: expect.stringContaining('one of: shop, api, admin') });
});

test('the audit shows every name, and asks each entrance at its own --standby-url', TIMEOUT, async () => {
  const url = await serve((request, response) => response.writeHead(request.url === '/api' ? 503 : 200).end());
  const flags = ['shop', 'api', 'admin.example.com'].flatMap((name) => ['--standby-url', `${name}=${url}/${name}`]);
  const audit = async (...more: readonly string[]): Promise<Audit> =>
    JSON.parse((await cli.muster(['audit', ...REGIONS, ...flags, '--json', ...more])).out);
  const findings = [{ verdict: 'unknown', part: 'traffic api.example.org', what: expect.stringContaining('HTTP 503') }];
  expect((await audit('--html', 'audit.html')).applications).toMatchObject([{ name: 'shop', names: NAMES, findings }]);
  expect(await read('audit.html')).toContain(NAMES.join(', '));
  expect(await audit('--leave-out', 'api')).toMatchObject({
    verdict: 'ready',
    applications: [{ names: [NAMES[0], NAMES[2]] }],
  });
});
