import { describe, expect, test } from 'vitest';
import { normalizeHostName } from '../../../core/aws/alias.ts';
import type { RecordSetSummary } from '../../../core/aws/record-sets.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import { ReadError, type ReadRequest } from '../../../core/checks/check.ts';
import { planFailback } from '../../../core/plan/failback.ts';
import { runHomeChecks } from '../../../core/plan/home-checks.ts';
import type { Topology } from '../../../core/plan/placement/topology.ts';
import { buildShape, type ShapeWord } from '../../sim/stories/shape.ts';
import { buildTopology, getShop } from '../fixture.ts';
import { type Answers, fakeAnswers, gone, inStandby, NOW } from '../readiness/world.ts';
import { buildFailbackPlanAndFacts, buildFailbackTopology } from '../way-home.ts';

const buildApp = (...words: ShapeWord[]) => buildShape(words).applications['shop'] ?? getShop();

describe.each(['stop', 'arc'] as const)('the records of the strategy %s', (strategy) => {
  const traffic = { ...buildApp('aurora', 'ecs', strategy, 'home=us-east-1').traffic, names: ['api.example.com'] };
  const app = { ...getShop(), traffic };
  const buildSet = (name: string, type: string, target = traffic.home.target): RecordSetSummary => ({
    name,
    type,
    target: normalizeHostName(target),
    setIdentifier: 'home',
    routing: 'failover PRIMARY',
  });
  const sound = [buildSet(traffic.record, 'A'), buildSet('api.example.com', 'A', traffic.record)];
  const recordSets = known([...sound, buildSet('api.example.com', 'AAAA', 'old.example.com')]);

  test('one dead name and type refuses a failback', () => {
    expect(buildFailbackPlanAndFacts({ recordSets: known(sound) }, app).facts.isHomeInDoubt).toBeUndefined();
    expect(planFailback('shop', app, buildFailbackTopology({ recordSets }))).toMatchObject({
      failure: { code: 'no-record-to-home', sentence: expect.stringContaining('of api.example.com (AAAA) to') },
    });
  });

  test.each<[string, Partial<Topology>]>([
    ['Route 53 is silent', { recordSets: unknown('no answer') }],
    [
      'users are down',
      { recordSets, traffic: known({ answer: 'home', addresses: [] }), home: buildTopology('impaired').home },
    ],
  ])('it only warns while %s', (_, change) => {
    expect(buildFailbackPlanAndFacts(change, app).facts.isHomeInDoubt).toBe(true);
  });
});

test('a failback names all foreign record sets in one warning', () => {
  const { traffic } = buildApp('aurora', 'ecs', 'record', 'home=us-east-1');
  const recordSets = known([
    { name: traffic.record, type: 'A', target: '192.0.2.99', setIdentifier: undefined, routing: undefined },
    { name: traffic.record, type: 'AAAA', target: '2001:db8::99', setIdentifier: undefined, routing: undefined },
  ]);
  const { warnings } = buildFailbackPlanAndFacts({ recordSets }, { ...getShop(), traffic }).facts;
  expect(warnings?.filter((warning) => warning.includes('neither region'))).toEqual([
    expect.stringMatching(/192\.0\.2\.99; .*2001:db8::99\. Fix: /),
  ]);
});

const bySide = (home: object, standby: object) => (request: ReadRequest<unknown>) =>
  inStandby(request) ? standby : home;
const failWith = (error: Error) => (): never => {
  throw error;
};
const buildTemplate = (ImageId: string) => ({ LaunchTemplateVersions: [{ LaunchTemplateData: { ImageId } }] });
const buildImage = (day: number, more = {}) => ({
  Images: [{ State: 'available', CreationDate: `2026-11-0${day}`, ...more }],
});
const buildCluster = (EngineVersion: string) => ({ DBClusters: [{ DBClusterIdentifier: 'shop', EngineVersion }] });
const buildInstance = (size: string) => ({
  DBInstances: [{ DBInstanceIdentifier: 'shop', DBInstanceClass: `db.r6g.${size}` }],
});
const SOUND: Answers = {
  'autoscaling:DescribeAutoScalingGroups': { AutoScalingGroups: [{ LaunchTemplate: { LaunchTemplateId: 'lt-1' } }] },
  'ec2:DescribeLaunchTemplateVersions': bySide(buildTemplate('ami-1'), buildTemplate('ami-2')),
  'ec2:DescribeImages': buildImage(1),
  'rds:DescribeDBClusters': buildCluster('16.4'),
  'rds:DescribeDBInstances': buildInstance('large'),
};
const GROWN: Answers = { 'rds:DescribeDBInstances': bySide(buildInstance('large'), buildInstance('xlarge')) };

test.each<[string, ShapeWord, Answers, string[]]>([
  ['an old AMI', 'no-db', { 'ec2:DescribeImages': bySide(buildImage(1), buildImage(9)) }, ['images found']],
  [
    'a late copy of its AMI',
    'no-db',
    { 'ec2:DescribeImages': bySide(buildImage(1), buildImage(9, { SourceImageId: 'ami-1' })) },
    [],
  ],
  ['a deleted AMI', 'no-db', { 'ec2:DescribeImages': bySide({ Images: [] }, buildImage(1)) }, ['images found']],
  [
    'a silent API',
    'no-db',
    { 'ec2:DescribeImages': failWith(new ReadError('silent', '', '', '')) },
    ['images unanswered'],
  ],
  [
    'an old engine',
    'aurora',
    { 'rds:DescribeDBClusters': bySide(buildCluster('16.4'), buildCluster('16.6')) },
    ['engine-versions found'],
  ],
  ['no cluster', 'aurora', { 'rds:DescribeDBClusters': failWith(gone('cluster')) }, []],
  ['a small cluster', 'aurora', GROWN, ['instance-class found']],
  ['a small instance', 'replica', GROWN, ['read-replica found']],
])('the checks of a home with %s', async (_, database, answers, expected) => {
  const app = buildApp(database, 'asg', 'record');
  const findings = await runHomeChecks({
    appName: 'shop',
    app,
    fleet: {},
    read: fakeAnswers({ ...SOUND, ...answers }),
    now: NOW,
  });
  expect(findings.map(({ check, state }) => `${check} ${state}`)).toEqual(expected);
});

test.each([
  ['alive', true],
  ['unknown', true],
  ['targets', undefined],
  ['front', undefined],
] as const)(
  'behind a closed load balancer, home is in doubt unless its application was seen: %s',
  (closed, isInDoubt) => {
    const { home } = buildFailbackTopology();
    const probes = home.probes.map((probe) => (probe.part === 'frontDoor' ? { ...probe, closed } : probe));
    const { facts } = buildFailbackPlanAndFacts({ home: { ...home, probes } });
    expect(facts.isHomeInDoubt).toBe(isInDoubt);
  },
);
