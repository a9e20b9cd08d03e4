import { expect, test } from 'vitest';
import { loadConfigOrExample } from '../../../../cli/artifacts.ts';
import { findWithholdingKey } from '../../../../sandbox/explorer/rules/mode.ts';
import { withMode, withoutDeletion } from '../../../../sandbox/world/modes.ts';

const shop = (await loadConfigOrExample()).applications['shop'] ?? expect.unreachable();
const { home, standby } = shop;
const STAGES = {
  observe: withMode(shop, 'observe'),
  drill: withMode(shop, 'drill'),
  move: withoutDeletion(shop),
  delete: shop,
};

const changeNames = (...names: readonly (string | undefined)[]) => ({
  ChangeBatch: { Changes: names.map((name) => ({ ResourceRecordSet: { Name: `${name}.` } })) },
});
const invoke = (FunctionName: string, event: object) => ({ FunctionName, Payload: Buffer.from(JSON.stringify(event)) });

test.each([
  ['rds:DescribeGlobalClusters', 'observe', home, {}],
  ['dynamodb:PutItem', 'observe', standby, { TableName: 'muster-ledger' }],
  ['lambda:Invoke', 'observe', home, invoke('muster-eks-observe-main', { do: 'observe' })],
  ['ecs:UpdateService', 'drill', standby, {}],
  ['lambda:Invoke', 'drill', standby, invoke('muster-eks-set-main', { do: 'set', name: 'web', region: standby })],
  ['route-53:ChangeResourceRecordSets', 'drill', home, changeNames(shop.drill?.record)],
  ['route-53:ChangeResourceRecordSets', 'move', home, changeNames(shop.drill?.record, shop.traffic.record)],
  ['ecs:UpdateService', 'move', home, {}],
  ['lambda:Invoke', 'move', standby, invoke('pools-set', { do: 'set', name: 'web', region: home })],
  ['lambda:UpdateEventSourceMapping', 'move', standby, {}],
  ['dynamodb:PutItem', 'move', standby, { TableName: 'shop-stock' }],
  ['s3:PutObject', 'move', standby, { Bucket: 'muster-flag-usw2', Key: '.muster/write-check' }],
  ['rds:FailoverGlobalCluster', 'move', standby, {}],
  ['rds:DeleteDBInstance', 'move', standby, { DBInstanceIdentifier: 'shop-usw2-added' }],
  ['rds:DeleteDBCluster', 'delete', home, { DBClusterIdentifier: 'shop-use1' }],
])('the explorer allows %s in mode `%s` and above (%#)', (name, first, region, input) => {
  const [service = '', action = ''] = name.split(':');
  const call = { service, action, region, input, caller: { name: 'muster-reconciler', region: standby } };
  const allowing = Object.entries(STAGES).flatMap(([stage, app]) => (findWithholdingKey(call, app) ? [] : stage));
  const stages = Object.keys(STAGES);
  expect(allowing).toEqual(stages.slice(stages.indexOf(first)));
});
