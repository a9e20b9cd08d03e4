import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { draftApplications } from '../../../../cli/discover/draft.ts';
import { createEmptyRegion, type Inventory, mergeInventories } from '../../../../cli/discover/inventory.ts';
import { toCompleteListing, toPartialListing } from '../../../../cli/discover/search-result.ts';
import { readTerraform } from '../../../../cli/discover/terraform/terraform.ts';
import { renderConfig } from '../../../../cli/discover/write/write.ts';
import { listAddressTypes } from '../../../../core/aws/alias.ts';
import { parseConfig } from '../../../../core/config/parse.ts';
import { type Attributes, elb, resource, STATE } from './terraform-till.ts';

const PAIR = { home: 'eu-west-1', standby: 'eu-central-1' };
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-tfstate-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function read(content: unknown): Promise<Inventory> {
  const file = join(folder, 'terraform.tfstate');
  await writeFile(file, JSON.stringify(content));
  return readTerraform([file], PAIR);
}

const ANSWERS = {
  slackTeamId: 'T0TEAM',
  slackAppId: 'A0APP',
  slackChannelId: 'C0CHANNEL',
  people: ['ana', 'bo'].map((id) => ({ id, name: id, slackUserIds: [`U0${id.toUpperCase()}`] })),
};

test('discover drafts a whole application from a state file, although names differ between the regions', async () => {
  const inventory = await read(STATE);
  const written = renderConfig(draftApplications(inventory), ANSWERS, {
    pair: PAIR,
    inventory,
    account: undefined,
    failedReads: [],
    stateFiles: ['a.tfstate'],
  });
  expect(written.problems).toEqual([]);
  const result = parseConfig(written.text);
  expect(result.ok && result.value.config.applications).toMatchObject({
    till: {
      home: 'eu-west-1',
      standby: 'eu-central-1',
      database: { kind: 'aurora-global', globalCluster: 'till', home: 'till-euw1', standby: 'till-euc1' },
      services: [
        {
          name: 'pay',
          home: { cluster: 'till-euw1', service: 'pay', targetGroupArn: elb('eu-west-1', 'targetgroup/till-euw1/0') },
          standby: {
            cluster: 'till-euc1',
            service: 'pay',
            targetGroupArn: elb('eu-central-1', 'targetgroup/till-euc1/0'),
          },
          active: { min: 3, desired: 3, max: 7 },
          idle: { min: 1, desired: 1, max: 5 },
        },
      ],
      workers: [
        {
          kind: 'schedule',
          name: 'till-bills',
          home: { name: 'till-bills', group: 'till', roleName: 'bills-euw1' },
          standby: { name: 'till-bills', group: 'till', roleName: 'bills-euc1' },
        },
      ],
      traffic: {
        strategy: 'record',
        record: 'till.example',
        home: { target: 'till-euw1-9.eu-west-1.elb.amazonaws.com', zoneId: 'Z32O12XQLNTSW2' },
        standby: { target: 'till-euc1-9.eu-central-1.elb.amazonaws.com', zoneId: 'Z215JYRZR1TBD5' },
      },
      verify: { healthUrl: 'https://till.example/up' },
    },
  });
  expect(written.text).not.toContain('hunter2');
});

test('discover enables IPv6 in the draft if the record has an AAAA alias', async () => {
  const aaaa = resource('aws_route53_record', {
    zone_id: 'Z0TILL',
    name: 'till.example',
    type: 'AAAA',
    alias: [{ name: 'dualstack.till-euw1-9.eu-west-1.elb.amazonaws.com', zone_id: 'Z32O12XQLNTSW2' }],
  });
  const ipv6Of = async (resources: readonly object[]): Promise<unknown> => {
    const found = await read({ ...STATE, resources });
    const about = { pair: PAIR, account: undefined, inventory: found, failedReads: [], stateFiles: ['a.tfstate'] };
    const result = parseConfig(renderConfig(draftApplications(found), ANSWERS, about).text);
    const traffic = result.ok ? result.value.config.applications['till']?.traffic : undefined;
    return traffic && listAddressTypes(traffic).includes('AAAA');
  };
  expect(await ipv6Of(STATE.resources)).toBe(false);
  expect(await ipv6Of([...STATE.resources, aaaa])).toBe(true);
});

test('data from the account takes precedence, and Terraform state only fills gaps', async () => {
  const state = await read(STATE);
  const service = {
    cluster: 'till-euw1',
    name: 'pay',
    desired: 9,
    isDaemon: false,
    targetGroupArns: [],
    isBlueGreen: false,
  };
  const home = { ...createEmptyRegion('eu-west-1'), services: toCompleteListing([service]) };
  const both = mergeInventories({ ...state, home, globalClusters: toPartialListing([]) }, state);
  expect(both.home.services).toEqual(toCompleteListing([service]));
  expect(both.home.loadBalancers.items).toHaveLength(1);
  expect(both.globalClusters.items.map((each) => each.id)).toEqual(['till']);
});

describe('variants of Terraform state', () => {
  type Resource = ReturnType<typeof resource>;
  const RESOURCES = STATE.resources as readonly Resource[];
  /** Returns the state with every resource of a type changed. `change` returns undefined to remove one. */
  const changed = (type: string, change: (of: Attributes) => Attributes | undefined, renamed = type): Resource[] =>
    RESOURCES.map((each) =>
      each.type !== type
        ? each
        : {
            ...each,
            type: renamed,
            instances: each.instances.flatMap((one) => {
              const attributes = change(one.attributes);
              return attributes === undefined ? [] : [{ ...one, attributes }];
            }),
          },
    );
  const writtenOf = async (resources: readonly object[]) => {
    const found = await read({ ...STATE, resources });
    const about = { pair: PAIR, account: undefined, inventory: found, failedReads: [], stateFiles: ['a.tfstate'] };
    return renderConfig(draftApplications(found), ANSWERS, about);
  };
  const appOf = async (resources: readonly object[]) => {
    const { text, problems } = await writtenOf(resources);
    expect(problems).toEqual([]);
    const result = parseConfig(text);
    const apps = Object.values(result.ok ? result.value.config.applications : {});
    expect(apps).toHaveLength(1);
    return apps[0];
  };
  const DATABASE = { kind: 'aurora-global', globalCluster: 'till', home: 'till-euw1', standby: 'till-euc1' };
  const withoutMembers = changed('aws_rds_global_cluster', (of) => ({ ...of, global_cluster_members: [] }));
  const without = (of: Attributes, key: string): Attributes =>
    Object.fromEntries(Object.entries(of).filter(([name]) => name !== key));

  test('discover finds a global cluster’s members by their `global_cluster_identifier`', async () => {
    const joined = withoutMembers.map((each) =>
      each.type !== 'aws_rds_cluster'
        ? each
        : {
            ...each,
            instances: each.instances.map((one) => ({
              ...one,
              attributes: { ...one.attributes, global_cluster_identifier: 'Till' },
            })),
          },
    );
    expect((await appOf(joined))?.database).toMatchObject(DATABASE);
  });

  test('discover lists candidate clusters if the state names no global cluster members', async () => {
    const { text, problems } = await writtenOf(withoutMembers);
    expect(text).not.toMatch(/database: \{ kind: none/);
    expect(problems.map(({ key, fix }) => [key, fix])).toEqual([
      ['applications.till.database.home', expect.stringContaining('there are: till-euw1')],
      ['applications.till.database.standby', expect.stringContaining('there are: till-euc1')],
    ]);
  });

  test('discover writes RDS identifiers in lower case', async () => {
    const upper = changed('aws_rds_global_cluster', (of) => ({ ...of, global_cluster_identifier: 'TILL' }));
    expect((await writtenOf(upper)).text).toContain('globalCluster: till\n');
  });

  test('discover links a target group to its load balancer through the listener', async () => {
    const groups = changed('aws_lb_target_group', (of) => ({ ...of, load_balancer_arns: [] }));
    const listeners = (['euw1', 'euc1'] as const).map((word) => {
      const region = word === 'euw1' ? PAIR.home : PAIR.standby;
      return resource('aws_lb_listener', {
        arn: elb(region, `listener/app/till-${word}/1/2`),
        load_balancer_arn: elb(region, `loadbalancer/app/till-${word}/1`),
        default_action: [{ type: 'forward', target_group_arn: elb(region, `targetgroup/till-${word}/0`) }],
      });
    });
    const rules = listeners.map(({ instances: [one] }) =>
      resource('aws_alb_listener_rule', {
        arn: String(one?.attributes['arn']).replace(':listener/', ':listener-rule/').concat('/3'),
        listener_arn: one?.attributes['arn'],
        action: one?.attributes['default_action'],
      }),
    );
    for (const more of [listeners, rules]) expect((await appOf([...groups, ...more]))?.services).toHaveLength(1);
  });

  test.each(['aws_lb', 'aws_lb_target_group'])('discover recognises %s under its aws_alb alias', async (type) => {
    const alb = changed(type, (of) => of, type.replace('aws_lb', 'aws_alb'));
    expect(await appOf(alb)).toEqual(await appOf(RESOURCES));
  });

  test('discover infers the region of a scalable target without an ARN from its Terraform provider', async () => {
    const alias = (each: Resource): Resource => ({
      ...each,
      provider: `${each.provider}.${JSON.stringify(each).includes('euw1') ? 'one' : 'two'}`,
    });
    const bare = changed('aws_appautoscaling_target', (of) => without(of, 'arn'));
    expect((await appOf(bare.map(alias)))?.services).toMatchObject([{ active: { max: 7 }, idle: { max: 5 } }]);
    const { problems } = await writtenOf(bare);
    expect(problems.map(({ key }) => key)).toEqual([
      'applications.till.services.0.active',
      'applications.till.services.0.idle',
    ]);
    expect(problems[0]?.fix).toContain('{ min: 3, desired: 3, max: 3 } if it has none');
  });

  test('discover pairs differently named services through their load balancers', async () => {
    const other = changed('aws_ecs_service', (of) => ({ ...of, name: of['desired_count'] === 1 ? 'zahlen' : 'pay' }));
    const { problems, text } = await writtenOf(other);
    expect(text).toMatch(/standby: .*service: zahlen.* # CHECK: the only one behind/);
    expect(problems.map(({ key }) => key)).toEqual(['applications.till.services.0.idle']);
  });

  test('discover ignores a private hosted zone with the same name as the public one', async () => {
    const record = RESOURCES.find((each) => each.type === 'aws_route53_record')?.instances[0]?.attributes;
    const inside = resource('aws_route53_record', { ...record, zone_id: 'Z0INSIDE' });
    const managed = resource('aws_route53_zone', {
      zone_id: 'Z0INSIDE',
      name: 'till.example',
      vpc: [{ vpc_id: 'vpc-1' }],
    });
    const lookedUp = {
      ...resource('aws_route53_zone', { zone_id: 'Z0INSIDE', name: 'till.example', private_zone: true }),
      mode: 'data',
    };
    for (const zone of [managed, lookedUp])
      expect((await appOf([zone, inside, ...RESOURCES]))?.traffic).toMatchObject({ hostedZoneId: 'Z0TILL' });
  });

  test('discover drafts one application from apex and `www` records with relative names', async () => {
    const names = changed('aws_route53_record', (of) => ({ ...without(of, 'fqdn'), name: '' }));
    const www = changed('aws_route53_record', (of) => ({ ...without(of, 'fqdn'), name: 'www' })).filter(
      (each) => each.type === 'aws_route53_record',
    );
    expect((await appOf([...www, ...names]))?.traffic).toMatchObject({
      record: 'till.example',
      names: ['www.till.example'],
    });
  });

  test('discover drafts a CNAME record together with its TTL', async () => {
    const cname = (ttl: number) =>
      changed('aws_route53_record', ({ zone_id }) => ({
        zone_id,
        fqdn: 'pay.till.example',
        type: 'CNAME',
        ttl,
        records: ['till-euw1-9.eu-west-1.elb.amazonaws.com'],
      }));
    expect((await appOf(cname(300)))?.traffic).toMatchObject({
      record: 'pay.till.example',
      ttl_s: 300,
      home: { target: 'till-euw1-9.eu-west-1.elb.amazonaws.com', zoneId: 'Z32O12XQLNTSW2' },
    });
    expect((await writtenOf(cname(3600))).problems.map(({ key }) => key)).toEqual(['applications.pay.traffic.ttl_s']);
  });

  test('discover drafts replicated tables and buckets as the application’s `data`', async () => {
    const table = (region: string, name: string, more: object = {}) =>
      resource('aws_dynamodb_table', { arn: `arn:aws:dynamodb:${region}:111122223333:table/${name}`, name, ...more });
    const bucket = (name: string, region: string, more: object = {}) =>
      resource('aws_s3_bucket', { bucket: name, arn: `arn:aws:s3:::${name}`, region, ...more });
    const rule = { status: 'Enabled', destination: [{ bucket: 'arn:aws:s3:::pictures-euc1' }] };
    const stores = [
      table('eu-west-1', 'carts', { replica: [{ region_name: 'eu-central-1' }] }),
      table('eu-west-1', 'locks'),
      resource('aws_dynamodb_table_replica', {
        arn: 'arn:aws:dynamodb:eu-central-1:111122223333:table/locks',
        global_table_arn: 'arn:aws:dynamodb:eu-west-1:111122223333:table/locks',
      }),
      table('eu-west-1', 'same-name'),
      table('eu-central-1', 'same-name'),
      bucket('pictures-euw1', 'eu-west-1'),
      bucket('pictures-euc1', 'eu-central-1'),
      bucket('logs-euw1', 'eu-west-1'),
      resource('aws_s3_bucket_replication_configuration', {
        bucket: 'pictures-euw1',
        region: 'eu-west-1',
        rule: [rule],
      }),
    ];
    expect((await appOf([...stores, ...RESOURCES]))?.data).toEqual([
      { kind: 'dynamodb-table', name: 'carts' },
      { kind: 'dynamodb-table', name: 'locks' },
      { kind: 's3-bucket', home: 'pictures-euw1', standby: 'pictures-euc1' },
    ]);
    const { text } = await writtenOf([...stores, ...RESOURCES]);
    expect(text).toMatch(/^# {3}buckets in eu-west-1: logs-euw1$/m);
    expect(text).not.toMatch(/DynamoDB tables in/);
    expect((await appOf(RESOURCES))?.data).toBeUndefined();
  });

  test('a Global Datastore becomes the application’s cache if both regions have a member', async () => {
    const group = (region: string, id: string, more: object = {}) =>
      resource('aws_elasticache_replication_group', {
        arn: `arn:aws:elasticache:${region}:111122223333:replicationgroup:${id}`,
        replication_group_id: id,
        ...more,
      });
    const global = resource('aws_elasticache_global_replication_group', {
      arn: 'arn:aws:elasticache::111122223333:globalreplicationgroup:ldgnf-sessions',
      global_replication_group_id: 'ldgnf-sessions',
      primary_replication_group_id: 'sessions-euw1',
    });
    const copy = group('eu-central-1', 'sessions-euc1', { global_replication_group_id: 'ldgnf-sessions' });
    const caches = [group('eu-west-1', 'sessions-euw1'), global];
    expect((await appOf([...caches, copy, ...RESOURCES]))?.caches).toEqual([
      { globalDatastore: 'ldgnf-sessions', home: 'sessions-euw1', standby: 'sessions-euc1' },
    ]);
    expect((await appOf([...caches, ...RESOURCES]))?.caches).toBeUndefined();
  });

  test('discover notes a DAEMON service and a scheduled scaling action in Terraform state', async () => {
    const agent = resource('aws_ecs_service', {
      id: 'arn:aws:ecs:eu-west-1:111122223333:service/till-euw1/agent',
      name: 'agent',
      cluster: 'arn:aws:ecs:eu-west-1:111122223333:cluster/till-euw1',
      scheduling_strategy: 'DAEMON',
    });
    const evening = resource('aws_appautoscaling_scheduled_action', {
      arn: 'arn:aws:autoscaling:eu-west-1:111122223333:scheduledAction:1',
      name: 'evening',
      resource_id: 'service/till-euw1/pay',
    });
    expect((await appOf([agent, evening, ...RESOURCES]))?.services).toHaveLength(1);
    const { text, noteCount } = await writtenOf([agent, evening, ...RESOURCES]);
    expect(text).toContain('# NOTE: till-euw1/agent is a DAEMON service');
    expect(text).toMatch(/# NOTE: scheduled actions change the bounds of till-euw1\/pay in eu-west-1 \(evening\)/);
    expect(noteCount).toBe(2);
  });

  test('readTerraform adds notes for deposed and tainted resources', async () => {
    const old = { attributes: { arn: elb('eu-west-1', 'loadbalancer/app/old/0'), name: 'old' }, deposed: '0a1b2c3d' };
    const state = RESOURCES.map((each) =>
      each.type === 'aws_lb' ? { ...each, instances: [...each.instances, old] } : each,
    );
    const found = await read({ ...STATE, resources: state });
    expect(found.home.loadBalancers.items.map((each) => each.name)).toEqual(['till-euw1']);
    expect(found.notes.join()).toMatch(/aws_lb\.x in .* has a deposed object/);
    const tainted = RESOURCES.map((each) => ({
      ...each,
      instances: each.instances.map((one) => (each.type === 'aws_rds_cluster' ? { ...one, status: 'tainted' } : one)),
    }));
    expect((await read({ ...STATE, resources: tainted })).notes.join()).toContain('is tainted');
  });

  test('discover notes that the Terraform state and the credentials belong to different accounts', async () => {
    const state = await read(STATE);
    expect(state.account).toBe('111122223333');
    const account = { ...state, account: '444455556666', globalClusters: toCompleteListing([]) };
    const both = mergeInventories(account, { ...state, globalClusters: toPartialListing([]) });
    expect(both).toMatchObject({ account: '444455556666', globalClusters: { isComplete: false } });
    expect(both.notes.join()).toContain('the Terraform state is of account 111122223333');
    const about = { pair: PAIR, account: both.account, inventory: both, failedReads: [], stateFiles: ['a.tfstate'] };
    const { text, problems } = renderConfig(draftApplications(both), ANSWERS, about);
    expect(text).toMatch(/^ {4}account: # .*444455556666\n {6}id: "111122223333"$/m);
    expect(problems.map(({ key }) => key)).toContain('applications.till.account.externalId');
  });
});
