import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { ROOT } from '../contract/sources.ts';

// Stand-ins play aws and terraform, and open no connection. `npm run example` runs the real ones.
const STAND_INS = {
  // The variable that is named after the operation holds the answer. One that begins with ! is an error.
  aws: `echo "aws $*" >>"$CALLS"
    name=\${2//-/_}
    [[ $* != *--group-ids* ]] || name=count_of_rules
    case \${!name} in !*) printf '\\n%s\\n' "\${!name#!}" >&2; exit 255 ;; *) printf '%b' "\${!name}" ;; esac`,
  terraform: `cd "\${1#-chdir=}" && part=\${PWD#"$SHOP_STATE_DIR/"}
    echo "terraform $2 $part $TF_VAR_database_password" >>"$CALLS"
    case $2 in
      init) : >.terraform.lock.hcl ;;
      apply) echo '{ "outputs": "database_host", "mode": "managed", "id": "sg-shop" }' >terraform.tfstate ;;
    esac
    [ "$2 $part" != "$FAILS" ] || exit 1
    [ "$2" != destroy ] || echo '{}' >terraform.tfstate`,
};
const formatMembers = (writer: string, ...others: readonly string[]): string =>
  [
    'available',
    ...[writer, ...others].map((one) => `arn:cluster:shop-${one}\t${one === writer ? 'True' : 'False'}`),
  ].join('\n');

const folder = mkdtempSync(join(tmpdir(), 'muster shop-'));
const [state, log] = [join(folder, 'state'), join(folder, 'calls')];
afterAll(() => rmSync(folder, { recursive: true }));
beforeEach(() => rmSync(state, { recursive: true, force: true }));

for (const name of ['bin', 'aws', 'terraform']) mkdirSync(join(folder, name));
for (const [name, script] of Object.entries(STAND_INS))
  writeFileSync(join(folder, name, name), `#!/usr/bin/env bash\n${script}\n`, { mode: 0o755 });
// A PATH with only these cannot lead to the real aws or terraform.
const programs = 'bash cat cp dirname grep ln mkdir mktemp od paste rm tr';
for (const path of spawnSync('bash', ['-c', `type -P ${programs}`], { encoding: 'utf8' })
  .stdout.trim()
  .split('\n'))
  symlinkSync(path, join(folder, 'bin', path.split('/').at(-1) ?? ''));
const getPath = (...names: readonly string[]) => ['bin', ...names].map((name) => join(folder, name)).join(':');

function run(args: string, more: Record<string, string> = {}) {
  writeFileSync(log, '');
  const env = {
    PATH: getPath('aws', 'terraform'),
    CALLS: log,
    SHOP_DOMAIN: 'shop.example.com',
    SHOP_ZONE_ID: 'Z0EXAMPLE',
    SHOP_STATE_DIR: state,
    get_caller_identity: '111122223333',
    get_hosted_zone: 'example.com.\tFalse',
    get_secret_value: '!An error occurred (ResourceNotFoundException)\n\nAdditional error details',
    describe_availability_zones: '["a","b"]',
    ...more,
  };
  const words = args === '' ? [] : args.split(' ');
  const { status, stderr } = spawnSync(`${ROOT}examples/shop/run`, words, { cwd: folder, env, encoding: 'utf8' });
  const calls = readFileSync(log, 'utf8').split('\n');
  const terraform = calls.filter((call) => /^terraform (?!init)/.test(call)).map((call) => call.split(' '));
  return {
    status,
    stderr,
    aws: calls.filter((call) => call.startsWith('aws ')),
    terraform: terraform.map(([, command, part]) => `${command} ${part}`),
    password: terraform[0]?.[3],
  };
}
const readVariables = (part: string) => readFileSync(join(state, part, 'terraform.tfvars'), 'utf8');
const expectRefusal = (result: ReturnType<typeof run>, text: string, status = 1) => {
  expect(result).toMatchObject({ status, terraform: [], stderr: expect.stringContaining(text) });
  expect(result.stderr.trim().split('\n')).toHaveLength(1);
};

describe('run up', () => {
  test.each<[Record<string, string>, string, number?]>([
    [{ SHOP_DOMAIN: '' }, 'SHOP_DOMAIN is not set', 2],
    [{ SHOP_STATE_DIR: '' }, 'SHOP_STATE_DIR is not set', 2],
    [{ SHOP_DOMAIN: 'https://shop.example.com' }, 'no host name', 2],
    [{ SHOP_ZONE_ID: 'example.com' }, 'no id of a hosted zone', 2],
    [{ SHOP_HOME: 'Ohio' }, '"Ohio" is no region', 2],
    [{ SHOP_HOME: 'us-west-2' }, 'both us-west-2', 2],
    [{ PATH: getPath('aws') }, 'Install Terraform'],
    [{ PATH: getPath('terraform') }, 'Install the AWS command line'],
    [{ get_caller_identity: '!Unable to locate credentials' }, '(Unable to locate credentials). Sign in'],
    [{ get_hosted_zone: '!NoSuchHostedZone' }, 'Set SHOP_ZONE_ID'],
    [{ get_hosted_zone: 'example.com.\tTrue' }, 'is private'],
    [{ SHOP_DOMAIN: 'shop.example.org' }, 'outside the hosted zone example.com'],
    [{ SHOP_DOMAIN: 'shop.myexample.com' }, 'outside the hosted zone example.com'],
    [{ list_resource_record_sets: 'CNAME\tNone' }, 'already has a record'],
    [{ describe_global_clusters: formatMembers('us-east-2') }, 'has no state of it'],
    [{ get_secret_value: '!AccessDeniedException' }, 'cannot be read in us-east-2'],
    [{ describe_availability_zones: '!AuthFailure' }, 'failed in us-east-2 (AuthFailure)'],
    [{ SHOP_STATE_DIR: join(log, 'state') }, 'cannot be written'],
  ])('`run up` fails before creating anything with %j', (more, text, status) =>
    expectRefusal(run('up', more), text, status),
  );

  test('`run up` creates the home platform first and the DNS record last', () => {
    const more = { SHOP_DOMAIN: 'Shop.Example.com.', SHOP_ZONE_ID: '/hostedzone/Z0EXAMPLE' };
    const { status, terraform, aws } = run('up', { ...more, AWS_ENDPOINT_URL: 'http://127.0.0.1:1' });
    const parts = ['us-east-2/platform', 'us-west-2/platform', 'us-west-2/workloads', 'us-east-2/workloads'];
    expect([status, terraform]).toEqual([0, parts.map((part) => `apply ${part}`)]);
    expect(aws.filter((call) => call.endsWith(' --endpoint-url http://127.0.0.1:1'))).toEqual(aws);
    expect(readVariables('us-east-2/workloads')).toContain('"shop.example.com"\nhosted_zone_id = "Z0EXAMPLE"');
    expect(run('states out').status).toBe(0);
    expect(readFileSync(join(folder, 'out/us-west-2-platform.tfstate'), 'utf8')).toContain('managed');
  });

  test('`run up` resumes after a failure with the stored password, and rejects changed settings', () => {
    const first = run('up', { FAILS: 'apply us-east-2/platform' });
    expect(first).toMatchObject({ status: 1, stderr: expect.stringContaining('repeat "run up"') });
    expect(first.password).toMatch(/^[0-9a-f]{48}$/);
    expectRefusal(run('states out'), 'no state of us-east-2/workloads');
    expectRefusal(run('up', { SHOP_HOME: 'us-west-2', SHOP_STANDBY: 'us-east-2' }), 'SHOP_HOME=us-east-2');
    expectRefusal(run('down', { get_caller_identity: '222233334444' }), 'in the account 111122223333');
    expect(run('up', { get_secret_value: 'stored' })).toMatchObject({ status: 0, password: 'stored' });
  });

  test('`run up` after a promote keeps the active region and the existing failover records', () => {
    run('up');
    const promoted = { describe_global_clusters: formatMembers('us-west-2', 'us-east-2') };
    expect(run('up', { ...promoted, list_resource_record_sets: 'A\tPRIMARY\nA\tSECONDARY' }).status).toBe(0);
    expect(readVariables('us-east-2/workloads')).toContain('active_region = "us-west-2"\nowns_record = false');
  });
});

test('`run plan` plans only the platform modules before the first `run up`', () => {
  expect(run('plan')).toMatchObject({ status: 0, terraform: ['plan us-east-2/platform', 'plan us-west-2/platform'] });
});

describe('run down', () => {
  test('`run down` rejects a folder without the shop’s state', () =>
    expectRefusal(run('down'), 'has no state of the shop'));

  test('`run down` destroys nothing until it confirms that the standby is not a writer', () => {
    run('up');
    const down = (describe_global_clusters: string) =>
      run('down', { describe_global_clusters, describe_db_clusters: 'shop-us-west-2-1' });
    expectRefusal(down(formatMembers('us-west-2', 'us-east-2')), 'run a failback first');
    // After a detach, home is still the writer of the old global cluster.
    expectRefusal(down(formatMembers('us-east-2')), 'run a failback first');
    expectRefusal(down(formatMembers('us-east-2', 'us-west-2').replace('available', 'switching-over')), 'is moving');
    expectRefusal(down('!Could not connect'), 'Could not connect');
  });

  test('`run down` destroys the standby first and resumes after a failure', () => {
    run('up');
    const describe_global_clusters = formatMembers('us-east-2', 'us-west-2');
    expect(run('down', { describe_global_clusters, FAILS: 'destroy us-west-2/platform' })).toMatchObject({
      status: 1,
      terraform: ['destroy us-west-2/workloads', 'destroy us-west-2/platform'],
    });
    // Terraform had deleted the standby's instance, and detached its cluster.
    expect(run('down', { describe_global_clusters: formatMembers('us-east-2') })).toMatchObject({
      status: 0,
      terraform: ['destroy us-west-2/platform', 'destroy us-east-2/workloads', 'destroy us-east-2/platform'],
    });
    expect(run('down')).toMatchObject({ status: 0, terraform: [] });
  });
});

describe.each([
  ['break', 'revoke', 'InvalidPermission.NotFound', '0', '1'],
  ['mend', 'authorize', 'InvalidPermission.Duplicate', '1', '0'],
])('run %s', (command, verb, alreadySo, count_of_rules, wrongCount) => {
  const groups = { describe_security_groups: 'sg-other\tsg-shop', count_of_rules };
  const change = `${verb}_security_group_ingress`;
  const listChanges = ({ aws }: ReturnType<typeof run>) => aws.filter((call) => call.includes('-ingress'));

  test('the command changes only the shop’s security group and is idempotent', () => {
    run('up');
    const result = run(command, groups);
    expect([result.status, result.terraform]).toEqual([0, []]);
    expect(listChanges(result)).toEqual([
      expect.stringMatching(`^aws ec2 ${verb}-security-group-ingress --group-id sg-shop .* --region us-east-2 `),
    ]);
    expect(run(command, { ...groups, [change]: `!An error occurred (${alreadySo})` }).status).toBe(0);
  });

  test('the command fails when the shop’s security group is missing or the change is unconfirmed', () => {
    expectRefusal(run(command, groups), 'has no state of the shop');
    run('up');
    const foreign = run(command, { ...groups, describe_security_groups: 'sg-other' });
    expectRefusal(foreign, 'has no security group shop-balancer');
    expect(listChanges(foreign)).toEqual([]);
    expectRefusal(run(command, { ...groups, [change]: '!UnauthorizedOperation' }), 'Check your rights');
    expectRefusal(run(command, { ...groups, count_of_rules: wrongCount }), `Repeat "run ${command}"`);
  });
});

test.each(['', 'destroy', 'states', 'down now'])('"run %s" prints the usage', (args) => {
  expect(run(args)).toMatchObject({ status: 2, aws: [], stderr: expect.stringMatching(/^usage: run/) });
});
