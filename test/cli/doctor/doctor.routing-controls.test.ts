import { afterEach, expect, test, vi } from 'vitest';
import { ARC_CHECKS } from '../../../core/traffic/arc/checks.ts';
import { arcHomeLost } from '../../../sandbox/rehearsal/scenarios/arc.ts';
import { buildTestConfig, getShop } from '../../core/fixture.ts';
import { clientError, type FakeAwsCall, fakeAws, listInputs, serverError, timeoutError } from '../../lambdas/aws.ts';
import { runDoctor } from '../doctor-checks.ts';

afterEach(() => vi.restoreAllMocks());

const app = getShop(arcHomeLost.config?.(buildTestConfig()));
const { traffic } = app;
if (traffic.strategy !== 'arc') throw new Error('the scenario has routing controls');
const { controls, endpoints } = traffic;

const alias = (HealthCheckId: string, DNSName: string) => ({
  ...{ Name: 'shop.example.com.', Type: 'A', SetIdentifier: HealthCheckId, HealthCheckId },
  AliasTarget: { DNSName, EvaluateTargetHealth: false, HostedZoneId: 'Z' },
});
const RECORDS = { ResourceRecordSets: [alias('a', traffic.home.target), alias('b', traffic.standby.target)] };

/** What doctor finds if an endpoint in `region` answers so about a control. */
async function found(answer: (region: string, control: string) => object | Error) {
  const calls = fakeAws({
    GetHostedZone: { HostedZone: { Name: 'example.com.' } },
    ListResourceRecordSets: RECORDS,
    GetHealthCheck: { HealthCheck: { HealthCheckConfig: {} } },
    GetRoutingControlState: ({ RoutingControlArn }: { RoutingControlArn: string }, { region }: FakeAwsCall) =>
      answer(region, RoutingControlArn),
  });
  const findings = await runDoctor(app, ARC_CHECKS);
  const notWell = findings.filter(({ status }) => status !== 'ok');
  return { calls, said: notWell.map(({ status, what }) => `${status}: ${what}`), notWell };
}
const state = (control: string) => ({ RoutingControlState: control === controls.home ? 'On' : 'Off' });

test('doctor passes if every ARC cluster endpoint returns both routing controls', async () => {
  const { calls, said } = await found((_, control) => state(control));
  expect(said).toEqual([]);
  expect(listInputs(calls, 'GetRoutingControlState')).toHaveLength(2 * endpoints.length);
});

test('doctor warns about an ARC endpoint that belongs to another cluster', async () => {
  const { said } = await found((region, control) =>
    region === 'us-west-2'
      ? timeoutError()
      : region === 'eu-west-1'
        ? clientError('ResourceNotFoundException')
        : state(control),
  );
  expect(said).toEqual([expect.stringMatching(/^warn: \S+eu-west-1\S+ does not know the routing controls/)]);
});

test('doctor warns if three of the five ARC endpoints do not respond', async () => {
  const { said } = await found((region, control) => (region.startsWith('us-') ? state(control) : timeoutError()));
  expect(said).toEqual([expect.stringMatching(/^warn: 3 of 5 endpoints .*eu-west-1/)]);
});

test('doctor fails if no ARC cluster endpoint responds', async () => {
  for (const fault of [timeoutError(), serverError()]) {
    const { said, notWell } = await found(() => fault);
    expect(said).toEqual([expect.stringMatching(/^bad: no endpoint /)]);
    expect(notWell[0]?.todo).toContain('list-clusters');
  }
});

test('doctor names the muster.yaml key of a routing control that does not exist', async () => {
  const { said, notWell } = await found((_, control) =>
    control === controls.standby ? clientError('ResourceNotFoundException') : state(control),
  );
  expect(said).toEqual([expect.stringContaining(`bad: there is no routing control ${controls.standby}`)]);
  expect(notWell[0]?.todo).toContain('traffic.controls.standby');
});

test('doctor skips the routing control check if the caller lacks the permission', async () => {
  const { notWell } = await found(() => clientError('AccessDeniedException'));
  expect(notWell.map(({ status }) => status)).toEqual(['skipped']);
  expect(notWell[0]?.todo).toContain('route53-recovery-cluster:GetRoutingControlState');
});
