import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { SIDES } from '../../../core/base/side.ts';
import type { PartialRule } from '../../../sandbox/world/partial-rules.ts';
import { copyTo } from '../../../sandbox/world/seed-stores.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import { callAws, getShop, nameCache } from './account.ts';
import type { AdviceCase, Follow } from './advice-case.ts';
import { extract, parseCommand, paste } from './printed.ts';

const DATASTORE = 'ldgnf-sessions';
// The simulator has no calls that create caches or tables, so these functions seed what the printed call would create.
const createDatastore: Follow = ({ services }, fix) => {
  const { action, region = '', input } = parseCommand(fix);
  expect(action).toBe('CreateGlobalReplicationGroup');
  const id = `ldgnf-${input['GlobalReplicationGroupIdSuffix']}`;
  services.caches.seedCache(region, String(input['PrimaryReplicationGroupId']), {
    id,
    members: { [region]: 'associated' },
  });
};
const addCacheReplica: Follow = ({ services }, fix) => {
  const {
    action,
    region = '',
    input,
  } = parseCommand(fix, { NEW_CACHE_ID: 'copy', SUBNET_GROUP: 'private', SECURITY_GROUP_ID: 'sg-1' });
  expect(action).toBe('CreateReplicationGroup');
  expect(input).toMatchObject({
    ReplicationGroupId: 'copy',
    CacheSubnetGroupName: 'private',
    SecurityGroupIds: ['sg-1'],
  });
  const datastore = {
    id: String(input['GlobalReplicationGroupId']),
    members: { [HOME]: 'associated', [region]: 'associated' },
  };
  services.caches.seedCache(HOME, 'sessions', datastore);
  services.caches.seedCache(region, 'copy', datastore);
};
const TABLE = { name: 'shop-stock', key: { partition: { name: 'id', type: 'S' } } } as const;
const addTableReplica: Follow = ({ services }, fix) => {
  const { action, region = '', input } = parseCommand(fix);
  expect([action, region]).toEqual(['UpdateTable', HOME]);
  const replicas = [extract(String(input['ReplicaUpdates']), /^'Create=\{RegionName=(.+)\}'$/)];
  services.dynamodb.createTable({ ...TABLE, name: String(input['TableName']), region, replicas });
};

const buildRules = (change: object, destination = 'files-b'): object => {
  const { Role, Rules = [] } = copyTo(destination);
  return { Role, Rules: Rules.map((rule) => ({ ...rule, ...change })) };
};
const putRule = (world: World, change: object): void =>
  callAws(world, world.services.s3.service, 'PutBucketReplication', {
    Bucket: 'files-a',
    ReplicationConfiguration: buildRules(change),
  });
const toDestination = (settings: object): object => ({
  Destination: { Bucket: 'arn:aws:s3:::files-b', Metrics: { Status: 'Enabled' }, ...settings },
});
const pasteRules = (world: World, fix: string, rules: object): void =>
  paste(world, fix, { 'file://replication.json': rules });
const parseSetting = (fix: string, pattern = /^set (\w+: \{.*?\})/): object => parse(extract(fix, pattern));
const addRule: Follow = (world, fix) =>
  pasteRules(
    world,
    fix,
    buildRules(
      {},
      extract(fix, /rule to (\S+) with Filter, Priority, DeleteMarkerReplication and Destination\.Metrics/),
    ),
  );

/** Follows a fix, and then its link to the manual's batch job. */
const withBatchJob =
  (follow: Follow): Follow =>
  async (world, fix, deploy) => {
    follow(world, fix, deploy);
    const page = readFileSync(extract(fix, /batch job .*(docs\/\S+)#older-objects/), 'utf8');
    await world.clock.sleep(Number(extract(page, /# Older objects\n.*wait (\d+) minutes/)) * 60_000);
    const command = extract(page, /```sh\n([^`]+)/)
      .replaceAll(/\s*\\?\n\s*/g, ' ')
      .replaceAll('BUCKET', 'files-a');
    const { id } = world.accounts.own;
    paste(world, command, { $HOME_R: HOME, ACCOUNT: id, BATCH_ROLE_ARN: `arn:aws:iam::${id}:role/batch` });
    await world.clock.sleep(600_000);
  };

export const storeInvoice = ({ services }: World): void => services.s3.seedObject('files-a', 'invoice', 'paid');
export const BUCKET = {
  shape: ['stop'],
  file: () => ({ data: [{ kind: 's3-bucket', home: 'files-a', standby: 'files-b' }] }),
  plant: storeInvoice,
  notChecked: 'objects that are older than their bucket’s replication rule',
  verify: ({ services }) => expect(services.s3.keys('files-b')).toContain('invoice'),
} satisfies Partial<AdviceCase>;
const withPartialRule = (rule: PartialRule): Omit<AdviceCase, 'follow'> => ({
  ...BUCKET,
  changes: { stores: { partial: { side: 'home', rule } } },
});
async function disableRule(world: World): Promise<void> {
  putRule(world, { Status: 'Disabled' });
  await world.clock.sleep(300_000);
  storeInvoice(world);
}

export const DATA_CASES: Readonly<Record<string, AdviceCase>> = {
  'a separate cache in each region': {
    shape: ['stop'],
    plant: (world) => {
      for (const side of SIDES) {
        world.services.caches.seedCache(getShop(world).config[side], 'sessions');
        nameCache(world, side, 'sessions');
      }
    },
    follow: [
      ['not-replicated', createDatastore],
      ['no-member', addCacheReplica],
      [
        'other-cache',
        (world, fix) =>
          nameCache(world, 'standby', extract(fix, /at the cache ([\w-]+)/), extract(fix, /point (\w+) in us-west-2/)),
      ],
      ['unlisted', (_, fix, deploy) => deploy(() => ({ caches: [parse(extract(fix, /(\{.*\}) to caches/))] }))],
    ],
    verify: ({ services }) => expect(services.caches.primaryOf(DATASTORE)).toBe(STANDBY),
  },
  'a separate table in each region': {
    shape: ['stop', 'table'],
    plant: ({ services }) => [HOME, STANDBY].map((region) => services.dynamodb.createTable({ ...TABLE, region })),
    follow: [
      [
        'other shop-stock',
        (world, fix, deploy) => {
          expect(extract(fix, /delete any table shop-stock in ([\w-]+)/)).toBe(STANDBY);
          addTableReplica(world, fix, deploy);
        },
      ],
    ],
  },
  'a table without a replica': {
    shape: ['stop'],
    mismatch: () => ({ data: [{ kind: 'dynamodb-table', name: TABLE.name }] }),
    plant: ({ services }) => services.dynamodb.createTable({ ...TABLE, region: HOME }),
    follow: [['absent shop-stock', addTableReplica]],
  },
  'a bucket without a rule': { ...BUCKET, plant: disableRule, follow: [['not-replicated', withBatchJob(addRule)]] },
  'a bucket without a rule, if people leave out the batch job': {
    ...BUCKET,
    plant: disableRule,
    follow: [['not-replicated', addRule]],
    verify: ({ services }) => expect(services.s3.keys('files-b')).not.toContain('invoice'),
  },
  'a rule for one prefix': {
    ...withPartialRule('one-prefix'),
    follow: [
      [
        'unselected',
        withBatchJob((world, fix) => {
          expect(fix).toContain('add a rule for all objects');
          putRule(world, {});
        }),
      ],
    ],
  },
  'a rule that leaves out encrypted objects': {
    ...withPartialRule('without-kms'),
    follow: [
      [
        'kms',
        withBatchJob((world, fix) =>
          putRule(world, {
            SourceSelectionCriteria: { [extract(fix, /SourceSelectionCriteria\.(\w+)/)]: { Status: 'Enabled' } },
            ...toDestination({
              EncryptionConfiguration: {
                [extract(fix, /and a (\w+)/)]: `arn:aws:kms:${STANDBY}:111122223333:key/files`,
              },
            }),
          }),
        ),
      ],
    ],
  },
  'a rule that writes to an archive': {
    ...withPartialRule('archive'),
    // The simulator cannot restore the older copies.
    verify: ({ services }) => expect(services.s3.keys('files-b')).not.toEqual([]),
    follow: [
      ['archive', (world, fix) => putRule(world, toDestination({ StorageClass: extract(fix, /such as (\w+)/) }))],
    ],
  },
  'a rule without delete markers': {
    ...withPartialRule('without-deletions'),
    follow: [
      [
        'delete-markers',
        (world, fix) =>
          pasteRules(world, fix, buildRules({ DeleteMarkerReplication: undefined, ...parseSetting(fix) })),
      ],
    ],
  },
  'a rule without metrics': {
    ...BUCKET,
    plant: (world) => {
      storeInvoice(world);
      putRule(world, toDestination({ Metrics: undefined }));
    },
    follow: [
      [
        'metrics',
        (world, fix) =>
          pasteRules(
            world,
            fix,
            buildRules(toDestination({ Metrics: undefined, ...parseSetting(fix, /^set Destination\.(\w+: \{.*?\})/) })),
          ),
      ],
    ],
  },
};
