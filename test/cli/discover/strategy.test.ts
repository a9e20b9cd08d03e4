import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type ArcCluster, createEmptyInventory, type HealthCheck } from '../../../cli/discover/inventory.ts';
import { toCompleteListing, toKnownResult, toPartialListing } from '../../../cli/discover/search-result.ts';
import { detectTrafficStrategy, type StrategyDraft } from '../../../cli/discover/strategy.ts';
import { readTerraform } from '../../../cli/discover/terraform/terraform.ts';
import { renderTraffic } from '../../../cli/discover/write/write-traffic.ts';

const PAIR = { home: 'us-east-1', standby: 'us-west-2' };
const RECORD = { zoneId: 'Z0', name: 'shop.example.com', target: 'shop', targetZoneId: 'Z1', hasIpv6Alias: false };
const check = (id: string, change: Partial<HealthCheck> = {}): HealthCheck => ({
  ...{ id, host: 'shop', path: '/f', interval_s: 10, failureThreshold: 3, isInverted: false },
  ...change,
});

/** The mover of a failover pair that follows these checks. */
const pairWith = (checks: readonly HealthCheck[], primary: string, secondary?: string): StrategyDraft =>
  detectTrafficStrategy(
    { ...RECORD, setIdentifier: 'home', failoverRole: 'PRIMARY', healthCheckId: primary },
    { ...RECORD, setIdentifier: 'standby', failoverRole: 'SECONDARY', healthCheckId: secondary },
    toCompleteListing(checks),
  );

test('discover finds the S3 flag’s health check inside a calculated health check', () => {
  const found = (children: string[], healthThreshold = children.length) =>
    pairWith(
      [
        check('flag', { isInverted: true }),
        check('own'),
        check('both', { calculated: { childCheckIds: children, healthThreshold } }),
      ],
      'both',
    );
  const stop = { strategy: 'stop', flagCheck: { id: 'flag' } };
  expect(found(['flag', 'own'])).toMatchObject({ ...stop, homeCheckId: { kind: 'known', value: 'own' } });
  expect(found(['flag', 'own', 'more'])).toMatchObject({ ...stop, homeCheckId: { candidates: ['own', 'more'] } });
  expect(found(['flag'])).not.toHaveProperty('homeCheckId');
  // The flag alone would not make PRIMARY unhealthy.
  expect(found(['flag', 'own'], 1)).toEqual({ strategy: 'record' });
  expect(found(['own'])).toEqual({ strategy: 'record' });
});

const PANEL = 'arn:aws:route53-recovery-control::111122223333:controlpanel/0abc';
const control = (id: string): string => `${PANEL}/routingcontrol/${id}`;
const ENDPOINTS = ['us-east-1', 'us-west-2', 'eu-west-1', 'ap-northeast-1', 'ap-southeast-2'].map(
  (region) => `https://0abc.route53-recovery-cluster.${region}.amazonaws.com/v1`,
);
const CONTROLLED = ['home1', 'standby1'].map((id) => check(id, { routingControlArn: control(id) }));
const linesOf = (mover: StrategyDraft, controlClusters: readonly ArcCluster[] = []): string => {
  const traffic = {
    record: toKnownResult('shop.example.com'),
    isRecordFromCertificate: false,
    additionalNames: [],
    zoneId: toKnownResult('Z0'),
    strategyDraft: mover,
  };
  const target = toKnownResult({ target: 'shop', zoneId: 'Z1' });
  const found = { ...createEmptyInventory(PAIR), arcClusters: toPartialListing(controlClusters) };
  return renderTraffic({ ...traffic, home: target, standby: target, hasIpv6Alias: false }, PAIR, found).join('\n');
};

test('discover drafts the `arc` strategy for records that use routing controls', () => {
  const mover = pairWith(CONTROLLED, 'home1', 'standby1');
  const text = linesOf(mover);
  expect(text).toContain('strategy: arc');
  expect(text).toContain(`home: ${control('home1')}\n`);
  expect(text).toContain(`standby: ${control('standby1')}\n`);
  expect(text).toMatch(/endpoints: # FILL IN: the five endpoints .*list-clusters --region us-west-2/);
  const cluster = { arn: 'c', endpoints: ENDPOINTS, controlPanelArns: [PANEL] };
  expect(linesOf(mover, [cluster])).toContain(`endpoints: [${ENDPOINTS.join(', ')}]`);
  expect(linesOf(mover, [{ ...cluster, controlPanelArns: [] }])).toMatch(/endpoints: # FILL IN: .*there are: https/);
});

test('discover lists candidate routing controls if the standby’s record uses none', () => {
  expect(linesOf(pairWith(CONTROLLED, 'home1'))).toMatch(
    /standby: # FILL IN: the ARN of the routing control .*there are: .*standby1/,
  );
});

test('discover reads routing controls, calculated checks and cluster endpoints from Terraform state', async () => {
  const arn = 'arn:aws:route53-recovery-control::111122223333:cluster/1';
  const resources = Object.entries({
    aws_route53_health_check: [
      { id: 'home1', type: 'RECOVERY_CONTROL', routing_control_arn: control('home1') },
      { id: 'both', type: 'CALCULATED', child_healthchecks: ['flag', 'own'], child_health_threshold: 2 },
    ],
    aws_route53recoverycontrolconfig_cluster: [
      { arn, cluster_endpoints: ENDPOINTS.map((endpoint) => ({ endpoint, region: '' })) },
    ],
    aws_route53recoverycontrolconfig_routing_control: [{ arn: control('home1'), cluster_arn: arn }],
  }).map(([type, all]) => ({ mode: 'managed', type, instances: all.map((attributes) => ({ attributes })) }));
  const folder = await mkdtemp(join(tmpdir(), 'muster-controls-'));
  const file = join(folder, 'terraform.tfstate');
  await writeFile(file, JSON.stringify({ version: 4, resources }));
  const found = await readTerraform([file], PAIR).finally(() => rm(folder, { recursive: true }));
  expect(found.healthChecks.items).toMatchObject([
    { routingControlArn: control('home1'), calculated: undefined },
    { routingControlArn: undefined, calculated: { childCheckIds: ['flag', 'own'], healthThreshold: 2 } },
  ]);
  expect(found.arcClusters.items).toEqual([{ arn, endpoints: ENDPOINTS, controlPanelArns: [PANEL] }]);
});
