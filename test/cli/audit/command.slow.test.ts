import { readFileSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import type { HttpRequest } from '@smithy/types';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { parse } from 'yaml';
import { toIamAction } from '../../../cli/audit/actions.ts';
import { ACTIONS_WITH_EMPTY_ANSWER } from '../../../cli/audit/answers.ts';
import { auditCommand, toExitStatus } from '../../../cli/audit/command.ts';
import { Guard } from '../../../cli/audit/guard.ts';
import type { Audit } from '../../../cli/audit/result.ts';
import { type AuditSource, runAudit } from '../../../cli/audit/run.ts';
import { formatAudit } from '../../../cli/audit/text.ts';
import { nameDatabaseAtHome } from '../../../sandbox/explorer/changes/restored-database.ts';
import { removeGuardAfterEach, serve, stubEnvironment } from '../audit-servers.ts';
import { type CliWorld, openCliWorld, READS } from '../world.ts';

let cli: CliWorld;
beforeAll(async () => {
  // The world is older than the audit, so that its databases have published a lag.
  cli = await openCliWorld(undefined, 600_000);
});
afterAll(() => cli.close());
beforeEach(() => {
  stubEnvironment(cli.environment);
  vi.spyOn(console, 'error').mockImplementation(() => {});
});
removeGuardAfterEach();

const inRegions = (home = 'us-east-1', standby = 'us-west-2'): AuditSource => ({
  pair: { home, standby },
  stateFiles: [],
});

const readExample = (name: string): string =>
  readFileSync(new URL(`../../../examples/configs/${name}.yaml`, import.meta.url), 'utf8');

function inFile(text: string): AuditSource {
  const configFile = join(cli.folder, 'audited.yaml');
  writeFileSync(configFile, text);
  return { configFile };
}
const inChangedFile = (old: string | RegExp, text: string): AuditSource =>
  inFile(cli.yaml.replace(/\n {2}blog:.*?(?=\n\w|$)/s, '').replace(old, text));

/** With the status 0, no `--standby-url` is given. */
async function audit(source: AuditSource, healthStatus = 200, answerLimit_ms = 15_000): Promise<Audit> {
  const url = await serve((_, response) => response.writeHead(healthStatus).end());
  const standbyUrls = new Map(healthStatus === 0 ? [] : [['shop', url]]);
  const result = await runAudit(source, { isPaced: false, standbyUrls, answerLimit_ms });
  if (typeof result === 'number') throw new Error('the audit could not sign in');
  return result;
}
const listFindings = ({ applications }: Audit): readonly string[] =>
  applications.flatMap(({ findings }) => findings.map(({ verdict, part, what }) => `${verdict} [${part}] ${what}`));

test('the audit reports a healthy application as ready, and sends only read calls', async () => {
  const before = cli.world.calls.length;
  const result = await audit(inRegions());
  expect(listFindings(result)).toEqual([]);
  expect(formatAudit(result)).toMatch(
    /^shop: READY\. Lag [\d.]+ s, downtime 3 to 12 min.*Assumed: your business accepts 60 s/s,
  );
  expect(toExitStatus(result, false)).toBe(0);
  expect(cli.world.calls.slice(before).filter(({ action }) => !READS.test(action))).toEqual([]);
  expect(formatAudit({ ...result, notChecked: ['a\u001b[2J\nb: READY'] })).toContain('a [2J\n           b: READY');
});

test('the audit states no figure for the loss if home uses a restored database', async () => {
  const [app] = cli.world.applications;
  if (app === undefined) throw new Error('the example has no application');
  const { operations } = app.services.ecs.service;
  const original = { ...operations };
  onTestFinished(() => void Object.assign(operations, original));
  const auditShop = async () => (await audit(inChangedFile('', ''))).applications[0];
  expect(await auditShop()).toMatchObject({ promote: { loss_s: expect.any(Number) } });

  nameDatabaseAtHome(app, 'shop-restored');
  expect(await auditShop()).toMatchObject({ verdict: 'not-ready', promote: { loss_s: null } });
});

test('the audit reports a failure for each resource that has no standby', async () => {
  const result = await audit(inRegions('us-east-1', 'eu-west-1'), 0);
  expect(listFindings(result)).toEqual(
    expect.arrayContaining([
      'fail [traffic] its load balancer has no standby in eu-west-1',
      'fail [service shop/web] the service shop/web has no standby in eu-west-1',
      'fail [database] the database shop-use1 has no standby in eu-west-1. No backup of it was seen there',
    ]),
  );
  expect(toExitStatus(result, true)).toBe(3);
});

test('the audit exits with 1 if it finds no application, despite --allow-unknown', async () => {
  const result = await audit(inRegions('eu-central-1', 'eu-west-1'), 0);
  expect([result.applications, toExitStatus(result, true)]).toEqual([[], 1]);
});

test('the audit reports a standby that runs no tasks as unknown', async () => {
  const result = await audit(inFile(cli.yaml), 0);
  expect(listFindings(result).join('\n')).toMatch(/^unknown .*was not probed.*\nunknown .*blog has no task.*$/);
  expect([toExitStatus(result, false), toExitStatus(result, true)]).toEqual([1, 0]);
});

test.each([
  [302, 'needsWriter: false', 'unknown'],
  [403, 'needsWriter: false', 'unknown'],
  [503, '', 'unknown'],
  [503, 'needsWriter: true', 'unknown'],
  [503, 'needsWriter: false', 'fail'],
])('the audit rates a health endpoint’s HTTP %i with the setting "%s" as `%s`', async (status, setting, verdict) => {
  const result = await audit(inChangedFile('inARow: 3', setting), status);
  expect(listFindings(result)).toEqual([expect.stringMatching(`^${verdict} .service web.*HTTP ${status}`)]);
});

test.each([
  [
    'a placeholder for the hosted zone',
    /hostedZoneId: .*/,
    'hostedZoneId: # FILL IN: its zone',
    /^unknown .traffic.*its zone$/,
  ],
  [
    'a placeholder for the database',
    'standby: shop-usw2',
    'standby: # FILL IN: its name',
    /^unknown .database.*its name$/,
  ],
  ['a placeholder for the capacity', /active: .*/, 'active: # FILL IN: its size', /^unknown .service web.*its size$/],
  ['a placeholder for a Slack id', /team_id: .*/, 'team_id: # FILL IN: its id', /^$/],
  ['a wrong bucket', /flag: .*/, 'flag: { bucket: gone, key: shop/standby-is-active }', /^fail .traffic/],
  [
    'a wrong bucket marked CHECK',
    /flag: .*/,
    'flag:\n        bucket: gone # CHECK: by name\n        key: shop/standby-is-active',
    /^unknown .*rests on/,
  ],
])('the audit still runs its other checks if muster.yaml has %s', async (_, old, text, expected) => {
  const result = await audit(inChangedFile(old, text));
  expect(listFindings(result).join('\n')).toMatch(expected);
  expect(result.applications[0]?.passed).toEqual(expect.arrayContaining(['images', 'certificates', 'health']));
});

test('the audit reports an application in another account as unknown without reading it', async () => {
  const result = await audit(
    inFile(
      `account: '444455556666'\n${cli.yaml.replace(/^account:.*/m, '').replaceAll('111122223333', '444455556666')}`,
    ),
  );
  expect(result).toMatchObject({ verdict: 'unknown' });
  expect(result.calls).toEqual({ 'sts:GetCallerIdentity': 1 });
});

test('the audit reports a service that runs on EKS as unknown', async () => {
  const result = await audit(inFile(readExample('eks')), 0);
  expect(listFindings(result).join('\n')).toMatch(/^unknown .service.*Kubernetes$/m);
  expect(result.applications[0]?.passed.filter((id) => id === 'images' || id === 'count-drivers')).toEqual([]);
});

test('the audit of an application on EKS needs no deployed Muster', async () => {
  const onEks = `- kind: eks
        name: pods
        home: { cluster: prod, namespace: shop, deployment: web }
        standby: { cluster: prod, namespace: shop, deployment: web }
        active: { min: 2, desired: 2, max: 6 }
        idle: { min: 1, desired: 1, max: 2 }
      - kind: ecs`;
  // The account has no stack muster-eks.
  const result = await audit(inChangedFile('- kind: ecs', onEks));
  expect(listFindings(result)).toEqual([expect.stringMatching(/^unknown .service pods.*Kubernetes$/)]);
  expect(toExitStatus(result, false)).toBe(1);
  expect(formatAudit(result)).not.toContain('driver failed');
});

test('the audit omits a warning that concerns only a deployed Muster', async () => {
  expect(listFindings(await audit(inChangedFile('healthUrl: https:', 'healthUrl: http:')))).toEqual([]);
});

test('--leave-out takes an application out of the verdict, and refuses a wrong name or all names', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  const source = inFile(cli.yaml);
  const standbyUrls = new Map([['shop', await serve((_, response) => response.end())]]);
  expect(await runAudit(source, { isPaced: false, standbyUrls, leftOut: ['blog'] })).toMatchObject({
    verdict: 'ready',
    applications: [{ name: 'shop', findings: [] }],
    notChecked: ['blog, because of --leave-out'],
  });
  for (const flags of ['--leave-out blgo', '--leave-out shop --leave-out blog'])
    expect(await auditCommand(['--config', join(cli.folder, 'audited.yaml'), ...flags.split(' ')])).toBe(2);
  expect(log).not.toHaveBeenCalled();
});

test('the audit lists a check that muster.yaml disables, with the configured reason', async () => {
  const result = await audit(
    inChangedFile('    verify:', '    readiness: { leaveOut: [{ check: images, why: built there }] }\n    verify:'),
  );
  expect(result.applications[0]?.notChecked).toContain('the check images: built there');
  expect(result.applications[0]?.passed).not.toContain('images');
});

test('the audit fails a simple DNS record if the home region is us-east-1', async () => {
  const other = await openCliWorld((config) => ({
    ...config,
    applications: {
      blog: JSON.parse(
        JSON.stringify(config.applications['blog'])
          .replaceAll('us-east-2', 'us-east-1')
          .replace('Z3AADJGX6KTTL2', 'Z35SXDOTRQ7X7K'),
      ),
    },
  }));
  stubEnvironment(other.environment);
  const result = await audit(inRegions(), 0).finally(other.close);
  expect(result.applications[0]?.findings[0]).toMatchObject({ check: 'needs-home', verdict: 'fail', part: 'traffic' });
});

test.each([
  '--standby us-east-1',
  '--config muster.yaml',
  '--standby us-west-2 --html no/such/audit.html',
  '--standby us-west-2 --standby-url shop=localhost:80',
  '--standby us-west-2 --standby-url shop',
])('the audit rejects `--home us-east-1 %s` before it calls AWS', async (flags) => {
  const before = cli.world.calls.length;
  expect(await auditCommand(['--home', 'us-east-1', ...flags.split(' ')])).toBe(2);
  expect(cli.world.calls).toHaveLength(before);
});

const refuse =
  (status: number, code: string): RequestListener =>
  (request, response) => {
    const error = `<Error><Code>${code}</Code><Message>no</Message></Error>`;
    const isXml =
      /urlencoded/.test(request.headers['content-type'] ?? '') ||
      /\/(s3|route53|cloudfront)\//.test(request.headers.authorization ?? '');
    response
      .writeHead(status)
      .end(isXml ? `<Response>${error}<Errors>${error}</Errors></Response>` : JSON.stringify({ __type: code }));
  };
const FAULTS: Readonly<Record<string, RequestListener>> = {
  throttled: refuse(400, 'Throttling'),
  empty: (_, response) => response.end(),
  malformed: (_, response) => response.writeHead(400).end('{"a": <'),
  'a proxy’s page': (request, response) =>
    response.writeHead(request.method === 'HEAD' ? 407 : 404).end('<html>Not found</html>'),
  'without an end': (request, response) => request.method === 'HEAD' || response.write(' '),
};

/** Changes each command of the audit, behind the guard. */
function intercept(change: (...args: Parameters<Guard['attach']>) => void): void {
  const { attach } = Guard.prototype;
  vi.spyOn(Guard.prototype, 'attach').mockImplementation(function (this: Guard, ...args) {
    change(...args);
    return attach.apply(this, args);
  });
}

async function breakAnswers(listener: RequestListener, shouldBreak: (action: string) => boolean): Promise<void> {
  const { port } = new URL(await serve(listener));
  intercept((config, { middlewareStack }) =>
    middlewareStack.add(
      (next, { commandName = '' }) =>
        (args) => {
          if (shouldBreak(toIamAction(config.defaultSigningName, commandName)))
            (args.request as HttpRequest).port = Number(port);
          return next(args);
        },
      { step: 'build' },
    ),
  );
}

/** Audits until nothing is broken. Each report must name a broken action, which is then repaired, and reveals later calls. */
async function repairInRounds(
  source: AuditSource,
  broken: Set<string>,
  repaired: Set<string>,
  healthStatus = 200,
): Promise<void> {
  for (;;) {
    broken.clear();
    const result = await audit(source, healthStatus);
    // A failed simulation changes no verdict, and has its own test.
    broken.delete('iam:SimulatePrincipalPolicy');
    if (broken.size === 0) return;
    const report = formatAudit(result);
    // A denied read of grants, revisions or protections changes no verdict, but the report must still name it.
    // With a file, only a check that never fails lists the services.
    const isHarmless = (action: string): boolean =>
      /(ListGrants|ServiceRevisions|SetProtections)$/.test(action) ||
      (action === 'ecs:ListServices' && 'configFile' in source);
    if (![...broken].every(isHarmless)) expect(result.verdict, `${[...broken]}\n${report}`).toBe('unknown');
    expect(report).not.toContain('defect');
    const named = [...broken].filter((action) => new RegExp(`${action}\\b`).test(report));
    expect(named, `${[...broken]}\n${report}`).not.toEqual([]);
    for (const action of named) repaired.add(action);
  }
}

test.each(Object.entries(FAULTS))(
  'the audit names each failed call if every AWS response is %s',
  async (fault, listener) => {
    const broken = new Set<string>();
    const exempt = ['sts:GetCallerIdentity', ...(fault === 'empty' ? ACTIONS_WITH_EMPTY_ANSWER : [])];
    await breakAnswers(listener, (action) => !exempt.includes(action) && Boolean(broken.add(action)));
    const limit_ms = fault === 'without an end' ? 1_000 : undefined;
    const report = formatAudit(await audit(inRegions(), 0, limit_ms));
    expect(broken.size).toBeGreaterThan(15);
    expect([...broken].filter((action) => !report.includes(action))).toEqual([]);
    const checked = formatAudit(await audit(inChangedFile('', ''), 200, limit_ms));
    expect(checked).toMatch(/^shop: UNKNOWN.*ecs:DescribeServices/s);
    expect(checked).not.toContain('defect');
  },
);

test('an application stays ready if the audit is denied a listing of resources that it does not use', async () => {
  await breakAnswers(refuse(403, 'AccessDenied'), (action) =>
    /^(apigateway|eks|cloudfront|globalaccelerator):|:ListSecrets/.test(action),
  );
  const result = await audit(inRegions());
  expect([result.verdict, ...listFindings(result)]).toEqual(['ready']);
  expect(result.notChecked.join()).toContain('no permission for eks:ListClusters');
  expect(result.notChecked.join()).toContain('no permission for apigateway:GET');
});

test.each([
  ['iam:SimulatePrincipalPolicy', 'execution-roles'],
  ['ecs:DescribeServiceRevisions', 'images'],
])('an application stays ready if the audit may not call %s', async (deniedAction, check) => {
  expect((await audit(inRegions())).applications[0]?.passed).toContain(check);
  await breakAnswers(refuse(403, 'AccessDenied'), (action) => action === deniedAction);
  const result = await audit(inRegions());
  expect([result.verdict, ...listFindings(result)]).toEqual(['ready']);
  expect(result.applications[0]?.notChecked.join()).toContain(`no permission for ${deniedAction}`);
});

test('whichever action is denied, the audit reports unknown and names the call', async () => {
  const broken = new Set<string>();
  const repaired = new Set<string>();
  await breakAnswers(refuse(403, 'AccessDenied'), (action) => !repaired.has(action) && Boolean(broken.add(action)));
  // The search and the checks share some actions, and each must survive their failure.
  for (const source of [inChangedFile('', ''), inRegions()]) {
    repaired.clear();
    await repairInRounds(source, broken, repaired.add('sts:GetCallerIdentity'));
  }
  expect(repaired.size).toBeGreaterThan(45);
});

test.each([
  ['the same', () => inRegions(), 15],
  ['a new', () => inChangedFile('', ''), 3],
])(
  'if a listing always returns %s next-page token, the audit reports unknown and names the call',
  async (kind, getSource, listCount) => {
    const [broken, repaired] = [new Set<string>(), new Set<string>()];
    const firstPages = new Map<string, Record<string, unknown>>();
    intercept((config, { middlewareStack }) =>
      middlewareStack.add(
        (next, { commandName = '' }) =>
          async (args) => {
            const action = toIamAction(config.defaultSigningName, commandName);
            if (repaired.has(action)) return next(args);
            const asked = /endless-\d+/.exec(JSON.stringify(args.input))?.[0];
            if (asked) broken.add(action);
            const page = firstPages.get(asked ?? '') ?? (await next(args)).output;
            const token = (kind === 'the same' && asked) || `endless-${firstPages.size}`;
            firstPages.set(token, page);
            const keys = [
              'NextToken',
              'nextToken',
              'Marker',
              'NextMarker',
              'ContinuationToken',
              'LastEvaluatedTableName',
            ];
            const cursor = action.endsWith('RecordSets')
              ? {
                  IsTruncated: true,
                  NextRecordName: 'shop.example.com',
                  NextRecordType: 'A',
                  NextRecordIdentifier: token,
                }
              : Object.fromEntries(keys.map((key) => [key, token]));
            return { response: {}, output: { ...page, ...cursor } };
          },
        { step: 'initialize', priority: 'low' },
      ),
    );
    await repairInRounds(getSource(), broken, repaired);
    expect(repaired.size).toBeGreaterThan(listCount);
  },
);

test.each([
  ['ecr:DescribeImages', 'images'],
  ['ec2:DescribeSecurityGroups', 'security-groups'],
])('a failure of %s affects only the audit’s `%s` check', async (brokenAction, check) => {
  const [sound] = (await audit(inRegions())).applications;
  await breakAnswers(refuse(500, 'InternalError'), (action) => action === brokenAction);
  const [shop] = (await audit(inRegions())).applications;
  expect(sound?.passed.filter((id) => !shop?.passed.includes(id))).toEqual([check]);
  expect(shop).toMatchObject({ verdict: 'unknown', promote: { steps: sound?.promote?.steps } });
});

/** An example denies only the actions that no earlier example has called. */
const deniedInExamples = new Set(['sts:GetCallerIdentity']);

test.each(['accelerator', 'both', 'database-name', 'replica', 'serverless'])(
  'the audit of the `%s` example reports unknown when an action is denied',
  async (name) => {
    const other = await openCliWorld(() => parse(readExample(name)), 600_000);
    onTestFinished(other.close);
    stubEnvironment(other.environment);
    const source = inFile(other.yaml);
    const findings = listFindings(await audit(source, 0));
    expect(findings.filter((line) => !/^warn|AWS_ENDPOINT_URL|has no task/.test(line))).toEqual([]);
    const [broken, repaired] = [new Set<string>(), deniedInExamples];
    await breakAnswers(refuse(403, 'AccessDenied'), (action) => !repaired.has(action) && Boolean(broken.add(action)));
    await repairInRounds(source, broken, repaired, 0);
  },
);
