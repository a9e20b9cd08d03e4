import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { runDoctor } from '../../../cli/doctor/doctor.ts';
import type { DoctorFinding } from '../../../cli/doctor/finding.ts';
import type { DoctorReport } from '../../../cli/doctor/report.ts';
import { getSecretName, type SecretKind } from '../../../core/base/secrets.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { MAIN_FUNCTIONS } from '../../../core/flows/functions.ts';
import { buildLedgerPolicy } from '../../../sandbox/world/policies.ts';
import { copyTo } from '../../../sandbox/world/seed-stores.ts';
import { ACCOUNT, type World } from '../../../sandbox/world/world.ts';
import type { WorkspaceSpec } from '../../../simulator/slack/model.ts';
import { type CliWorld, openCliWorld, openUndeployedCliWorld, READS } from '../world.ts';

let cli: CliWorld;
let slack: WorkspaceSpec;

beforeAll(async () => {
  cli = await openCliWorld();
  slack = cli.world.slack.workspace.spec;
  // Most cases run in this process: what differs is the world, not the command line.
  Object.assign(process.env, cli.environment);
});
beforeEach(async () => {
  cli.deny = () => false;
  cli.ahead_ms = 0;
  cli.world.slack.workspace.spec = slack;
  await store('signing', slack.signingSecret);
  await store('botToken', slack.botToken);
});
afterAll(() => cli.close());

const store = (secret: SecretKind, value: string): Promise<object> =>
  cli.world.endpoint.invoke(
    'us-west-2',
    'secrets-manager',
    'PutSecretValue',
    { SecretId: getSecretName(secret), SecretString: value },
    { name: 'person:ana', region: undefined },
  );

/** Returns doctor's report on the example after `change` has edited its text. */
const examined = (change: (yaml: string) => string = (yaml) => yaml): Promise<DoctorReport> =>
  runDoctor(parseConfig(change(cli.yaml)), 'muster.yaml');

/** Points this process at a fresh world without Muster, until the test ends. */
async function enterUndeployedWorld(): Promise<World> {
  const undeployed = await openUndeployedCliWorld();
  for (const [name, value] of Object.entries(undeployed.environment)) vi.stubEnv(name, value);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    return undeployed.close();
  });
  return undeployed.world;
}

const notWell = ({ findings }: DoctorReport): readonly DoctorFinding[] =>
  findings.filter((each) => each.status === 'bad' || each.status === 'unknown');

describe('a healthy deployment', () => {
  test('doctor reports a healthy deployment as ready, using only read calls', async () => {
    const before = cli.world.calls.length;
    const report = await examined();
    expect(notWell(report)).toEqual([]);
    expect(report.ready).toBe(true);
    expect(report.next).toContain('/dr status');
    const well = report.findings.filter((each) => each.status === 'ok').map((each) => each.what);
    expect(well).toEqual(
      expect.arrayContaining([
        'global cluster shop: available, writer in us-east-1, 2 members',
        'the ledger has deletion protection',
        'the ledger has point-in-time recovery',
        "the ledger's policy refuses events from other roles",
        'the token has the 7 scopes that operations need',
        'Muster is a member of the channel #incident',
      ]),
    );
    const calls = cli.world.calls.slice(before);
    expect(calls.filter(({ action }) => !READS.test(action))).toEqual([]);
    expect(new Set(calls.map((call) => call.region))).toEqual(new Set(['us-east-1', 'us-east-2', 'us-west-2']));
  });

  test('doctor suggests running the self-test if none has run yet', async () => {
    const { findings } = await examined();
    const found = findings.filter(({ area }) => area === 'self-test');
    expect(found).toEqual([
      expect.objectContaining({ status: 'warn', todo: expect.stringContaining('muster-self-test') }),
    ]);
  });

  test('doctor’s text output contains neither Slack secret', async () => {
    await writeFile(join(cli.folder, 'muster.yaml'), cli.yaml);
    const { out, status } = await cli.muster(['doctor', '--verbose']);
    expect(status).toBe(0);
    expect(out).toMatch(/^Configuration\n {2}✓ muster\.yaml: shop, blog$/m);
    expect(out.trimEnd().split('\n').at(-1)).toMatch(/^READY, EXCEPT for shop, blog, which are not known/);
    expect(out).not.toContain(slack.botToken);
    expect(out).not.toContain(slack.signingSecret);
  });
});

describe('a schedule that must work in one region only', () => {
  const schedule = (region: string, State: 'ENABLED' | 'DISABLED'): Promise<object> => {
    cli.world.services.iam.seedRole(region);
    const Target = {
      Arn: `arn:aws:lambda:${region}:111122223333:function:f`,
      RoleArn: `arn:aws:iam::111122223333:role/jobs/${region}`,
    };
    const input = {
      Name: 'hourly',
      State,
      ScheduleExpression: 'rate(1 hour)',
      FlexibleTimeWindow: { Mode: 'OFF' },
      Target,
    };
    return cli.world.endpoint.invoke(region, 'scheduler', 'CreateSchedule', input, { name: 'person:ana', region });
  };
  const worker = (yaml: string): string =>
    yaml.replace(
      '    traffic:\n      strategy: stop',
      [
        '    workers:',
        '      - kind: schedule',
        '        name: hourly',
        '        home: { name: hourly, roleName: jobs/us-east-1 }',
        '        standby: { name: hourly, roleName: jobs/us-west-2 }',
        '    traffic:',
        '      strategy: stop',
      ].join('\n'),
    );

  test('doctor fails a schedule whose IAM role differs from the one in muster.yaml', async () => {
    await schedule('us-east-1', 'ENABLED');
    await schedule('us-west-2', 'DISABLED');
    const well = await examined(worker);
    expect(notWell(well)).toEqual([]);
    expect(well.findings.map((each) => each.what)).toContain('schedule hourly in us-east-1: ENABLED');
    cli.world.services.iam.seedRole('us-west-1');
    const other = await examined((yaml) => worker(yaml).replace('jobs/us-west-2', 'jobs/us-west-1'));
    expect(notWell(other)).toMatchObject([
      {
        area: 'application shop',
        what: 'schedule hourly in us-west-2: it has the role jobs/us-west-2, not jobs/us-west-1',
        todo: expect.stringMatching(/standby\.roleName of the worker hourly.*deploy Muster again/),
      },
    ]);
  });
});

describe('the configuration', () => {
  test('doctor reports an invalid muster.yaml value with its line, without calling AWS', async () => {
    const before = cli.world.calls.length;
    const report = await examined((yaml) => yaml.replace('home: us-east-1', 'home: mars'));
    expect(report.ready).toBe(false);
    expect(notWell(report).map((each) => each.what)).toEqual([
      expect.stringMatching(/yaml:\d+: applications\.shop\.home is "mars"/),
    ]);
    expect(cli.world.calls.length).toBe(before);
  });

  const WRONG: readonly (readonly [from: string, to: string, area: string, what: RegExp])[] = [
    ['globalCluster: shop', 'globalCluster: shoop', 'application shop', /no global cluster shoop/],
    ['home: shop-use1', 'home: shop-use2', 'application shop', /no database cluster shop-use2 in us-east-1/],
    ['service: orders', 'service: order', 'application shop', /no active ECS service shop\/order in us-east-1/],
    ['/0123456789abcdef', '/0123456789abcdee', 'application shop', /no target group shop-web in us-east-1/],
    ['5d1f6a3e', '5d1f6a3f', 'application shop', /no health check 5d1f6a3f/],
    ['muster-flag-usw2', 'muster-flag-else', 'application shop', /no flag bucket muster-flag-else/],
    ['record: shop.', 'record: shops.', 'application shop', /shops\.example\.com has no A record/],
    ['record: blog.example.com', '$&\n      names: [www.example.com]', 'application blog', /^www\.\S+ has no A record/],
    ['target: blog-use2.', 'target: blog-use3.', 'application blog', /blog\.example\.com points to neither target/],
    [':muster-pages', ':muster-page', 'paging', /no SNS topic .*muster-page /],
    ['channel: C0INCIDENT', 'channel: C0ELSEWHERE', 'Slack', /channel_not_found/],
    ['[U0ANA, U0ANA2]', '[U0ANA, U0LEFT]', 'Slack', /Ana Souza's account U0LEFT is deactivated/],
    ['[U0BO]', '[U0BOO]', 'Slack', /Bo Larsen's account U0BOO is not known/],
    ['[U0CHEN]', '[U0GUEST]', 'Slack', /Chen Wei's account U0GUEST is a guest/],
  ];

  test('doctor lists every missing or wrong resource, with the consequence and the fix', async () => {
    const change = (yaml: string): string => WRONG.reduce((text, [from, to]) => text.replace(from, to), yaml);
    const report = await examined(change);
    const wrong = notWell(report);
    for (const [, , area, what] of WRONG) {
      const found = wrong.filter((each) => what.test(each.what));
      expect(found, String(what)).toEqual([
        expect.objectContaining({ area, status: 'bad', means: expect.any(String), todo: expect.any(String) }),
      ]);
    }
    expect(report.ready).toBe(false);
  });

  describe('IPv6', () => {
    const dualStack = (yaml: string): string => yaml.replaceAll(/( +)ttl_s: 60\n/g, '$&$1ipv6: true\n');
    const saying = ({ findings }: DoctorReport, what: string): readonly DoctorFinding[] =>
      findings.filter((each) => `${each.status} ${each.what}`.includes(what));

    test('doctor reports missing AAAA records if muster.yaml declares IPv6', async () => {
      const wrong = notWell(await examined(dualStack)).map((each) => each.what);
      expect(wrong).toEqual(['shop', 'blog'].map((app) => `${app}.example.com has no AAAA record in Z0SHOPEXAMPLE`));
    });

    test('doctor warns about AAAA records that muster.yaml does not declare', async () => {
      const change = async (Action: 'CREATE' | 'DELETE') => {
        // Route 53 takes five requests a second, and what was examined last has used them.
        await setTimeout(1_100);
        await cli.world.endpoint.invoke(
          'us-east-1',
          'route-53',
          'ChangeResourceRecordSets',
          { HostedZoneId: 'Z0SHOPEXAMPLE', ChangeBatch: { Changes: [{ Action, ResourceRecordSet: straight }] } },
          { name: 'person:ana', region: undefined },
        );
      };
      const straight = {
        Name: 'shop.example.com',
        Type: 'AAAA',
        AliasTarget: {
          HostedZoneId: 'Z35SXDOTRQ7X7K',
          DNSName: 'dualstack.shop-use1.elb.us-east-1.amazonaws.com',
          EvaluateTargetHealth: false,
        },
      };
      await change('CREATE');
      try {
        const report = await examined();
        expect(saying(report, 'warn shop.example.com has AAAA records')).toHaveLength(1);
        expect(saying(report, 'bad shop.example.com (AAAA): PRIMARY does not point')).toHaveLength(1);
        expect(saying(await examined(dualStack), 'has AAAA records')).toEqual([]);
      } finally {
        await change('DELETE');
      }
    });
  });

  test('doctor reports a hosted zone that does not exist', async () => {
    const report = await examined((yaml) => yaml.replace('Z0SHOPEXAMPLE', 'Z0NOBODY'));
    expect(notWell(report).map((each) => each.what)).toEqual(['there is no hosted zone Z0NOBODY in Route 53']);
  });

  test('doctor asks for a new deployment if the Slack team or app differs from the deployed one', async () => {
    const report = await examined((yaml) => yaml.replace('A0MUSTER1', 'A0PLACEHOLDER'));
    expect(notWell(report)).toEqual([
      expect.objectContaining({
        area: 'deployment',
        what: expect.stringContaining('slack.app_id'),
        todo: 'npx --no-install muster setup',
      }),
      expect.objectContaining({
        area: 'Slack',
        what: 'slack.app_id is still the placeholder',
        todo: expect.stringContaining('A0MUSTER1'),
      }),
    ]);
  });
});

describe('the secrets', () => {
  test('doctor explains how to replace Slack secrets that are still placeholders', async () => {
    await store('signing', 'PlaceholderPlaceholder012345678901234567');
    await store('botToken', 'PlaceholderPlaceholder012345678901234567');
    const report = await examined();
    expect(notWell(report)[0]).toMatchObject({
      area: 'secret',
      what: 'the secret muster/slack-signing-secret is still the placeholder',
    });
    expect(report.next).toContain(`npx --no-install muster manifest --url ${cli.world.deployment.requestUrl}`);
    expect(report.next).toContain('put-secret-value --region us-west-2 --secret-id muster/slack-signing-secret');
    // A secret in a command stays in the shell's history, and every process of the machine sees it.
    expect(report.next).toContain('--secret-string file:///dev/stdin');
  });
});

describe('a caller with ReadOnlyAccess', () => {
  test('doctor skips the secret, Slack and self-test checks for a read-only caller', async () => {
    cli.deny = ({ action }) => action === 'GetSecretValue' || action === 'Query';
    const report = await examined();
    expect(report.ready).toBe(true);
    const skipped = report.findings.filter(({ status }) => status === 'skipped').map(({ area }) => area);
    expect(skipped).toEqual(['self-test', 'secret', 'secret', 'Slack']);
    expect(JSON.stringify(report)).not.toContain('GetSecretValue');
  });

  test('doctor --before-deploy accepts a changed muster.yaml as long as its resources exist', async () => {
    const check = (yaml: string) => runDoctor(parseConfig(yaml), 'muster.yaml', true);
    const calls = cli.world.calls.length;
    expect((await check(cli.yaml.replace(/app_id: \w+/, 'app_id: A0ANOTHER'))).ready).toBe(true);
    expect(cli.world.calls.slice(calls).map(({ action }) => action)).not.toContain('GetSecretValue');
    expect((await check(cli.yaml.replace('globalCluster: shop', 'globalCluster: shap'))).ready).toBe(false);
  });
});

describe('S3 replication rules', () => {
  const withBucket = (more: string) => (yaml: string) =>
    yaml.replace(/^ {2}shop:\n/m, `$&    data: [{ kind: s3-bucket, home: files-a, standby: files-b${more} }]\n`);
  beforeAll(() => {
    const { s3 } = cli.world.services;
    s3.seedBucket({ name: 'files-a', region: 'us-east-1', replication: copyTo('files-b', {}, 'one-prefix') });
    s3.seedBucket({ name: 'files-b', region: 'us-west-2', replication: copyTo('files-a') });
  });

  test('doctor reports a replication rule limited to a prefix that muster.yaml does not declare', async () => {
    expect(notWell(await examined(withBucket('')))).toMatchObject([
      { what: 'replication of files-a: only objects under thumbnails/ are copied to files-b' },
    ]);
    expect(notWell(await examined(withBucket(', prefix: thumbnails/')))).toEqual([]);
  });
});

describe('AWS access', () => {
  test('doctor skips the image check and reports READY if ECR reads are denied', async () => {
    cli.deny = ({ service }) => service === 'ecr';
    const report = await examined();
    expect(report.ready).toBe(true);
    const skipped = report.findings.filter(({ status }) => status === 'skipped');
    expect(skipped.map(({ todo }) => todo)).toEqual(Array(2).fill(expect.stringContaining('allow ecr:DescribeImages')));
    expect(report.findings.map(({ what }) => what).join()).not.toMatch(/that pass: [^.]*\bimages\b/);
  });

  test('doctor names the missing permission if it cannot read the home database', async () => {
    cli.deny = ({ service, region }) => service === 'rds' && region === 'us-east-1';
    const report = await examined();
    expect(notWell(report)).toEqual([
      expect.objectContaining({
        status: 'unknown',
        what: expect.stringContaining('no permission for rds:DescribeDBClusters in us-east-1'),
      }),
    ]);
    expect(report.ready).toBe(false);
  });

  test.each([
    [10 * 60_000, 'bad', /(59\d|60\d) s behind/],
    [-60_000, 'warn', /(5\d|6\d) s ahead/],
  ])('doctor reports a clock that is %d ms off', async (ahead_ms, status, what) => {
    cli.ahead_ms = ahead_ms;
    const report = await examined();
    const clock = report.findings.find((each) => each.what.includes('clock'));
    expect(clock).toMatchObject({ status, what: expect.stringMatching(what) });
  });

  test('without credentials, doctor names the missing variables', async () => {
    await writeFile(join(cli.folder, 'muster.yaml'), cli.yaml);
    const said = await cli.muster(['doctor'], { AWS_ACCESS_KEY_ID: undefined, AWS_SECRET_ACCESS_KEY: undefined });
    expect(said.status).toBe(1);
    expect(said.out).toMatch(/✗ credentials: there are no AWS credentials: neither AWS_ACCESS_KEY_ID/);
  });
});

describe('the deployment', () => {
  test('doctor prints the deploy commands if Muster is not deployed', async () => {
    await enterUndeployedWorld();
    const report = await examined();
    expect(report.ready).toBe(false);
    expect(notWell(report)).toEqual([
      expect.objectContaining({
        what: 'Muster is not deployed in us-west-2',
        todo: expect.stringMatching(
          /^run npx --no-install muster setup\. By hand: npx cdk bootstrap aws:\/\/111122223333\/us-west-2.* then npx cdk deploy Muster$/,
        ),
      }),
    ]);
  });

  test('doctor names each missing part of a partial deployment', async () => {
    const { dynamodb } = (await enterUndeployedWorld()).services;
    const key = { partition: { name: 'stream', type: 'S' as const }, sort: { name: 'seq', type: 'N' as const } };
    dynamodb.createTable({ name: 'muster-ledger', region: 'us-west-2', key });
    const report = await examined();
    expect(report.findings.map(({ what }) => what)).toContain('us-west-2 already has the table muster-ledger');
    expect(notWell(report).map((each) => each.what)).toEqual(
      expect.arrayContaining([
        'Muster is not deployed in us-west-2',
        'there is no secret muster/slack-signing-secret in us-west-2',
        'there is no secret muster/slack-bot-token in us-west-2',
      ]),
    );
  });

  test('doctor reports a ledger table without deletion protection, point-in-time recovery or a stream', async () => {
    const { dynamodb } = (await enterUndeployedWorld()).services;
    const key = { partition: { name: 'stream', type: 'S' as const }, sort: { name: 'seq', type: 'N' as const } };
    dynamodb.createTable({ name: 'muster-ledger', region: 'us-west-2', key });
    const report = await examined();
    expect(notWell(report).map((each) => each.what)).toEqual(
      expect.arrayContaining([
        'the ledger has no deletion protection',
        'the ledger has no point-in-time recovery',
        'the ledger muster-ledger has no stream of new and old images',
      ]),
    );
  });

  test('doctor warns of a restored table without a policy, and its command repairs that', async () => {
    const findWarning = ({ findings }: DoctorReport) =>
      findings.find(({ what }) => what === 'the ledger has no policy');
    cli.world.deployment.table.setPolicy(undefined);
    const report = await examined();
    expect(report.ready).toBe(true);

    const [, ResourceArn, Policy] = /--resource-arn (\S+) --policy '(.*)'$/.exec(findWarning(report)?.todo ?? '') ?? [];
    const caller = { name: 'person:ana', region: undefined };
    await cli.world.endpoint.invoke('us-west-2', 'dynamodb', 'PutResourcePolicy', { ResourceArn, Policy }, caller);
    expect(JSON.parse(Policy ?? '')).toEqual(buildLedgerPolicy(cli.config, ACCOUNT));
    expect(findWarning(await examined())).toBeUndefined();
  });

  test('doctor reports Muster functions that were deployed to the home region by mistake', async () => {
    const [spec] = MAIN_FUNCTIONS;
    if (spec === undefined) throw new Error('there are no functions');
    const { lambda } = await enterUndeployedWorld();
    const source = 'exports.handler = async () => null;';
    const options = {
      source,
      handler: 'index.handler',
      timeout_s: 3,
      memory_mb: 128,
      environment: {},
      retries: 0 as const,
      maximumAge_s: 60,
    };
    lambda.define('us-east-1', { ...options, name: `muster-${spec.name}` });
    lambda.define('us-west-2', { ...options, name: `muster-${spec.name}` });
    const report = await examined();
    const what = notWell(report).map((each) => each.what);
    expect(what).toContain("Muster's functions are in us-east-1, which is home");
    expect(what.join('\n')).toMatch(/functions are missing in us-west-2: muster-/);
  });
});
