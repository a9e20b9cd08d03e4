import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { loadScenarioDeployment } from '../../../cli/artifacts.ts';
import { parseClosure } from '../../../cli/simulated.ts';
import { CLOSURES, type Closure, SECRET_HEADER } from '../../../sandbox/application/admission.ts';
import type { RehearsalResult } from '../../../sandbox/rehearsal/result.ts';
import { type Scenario, withClosedBalancers } from '../../../sandbox/rehearsal/scenario.ts';
import { listScenariosByKind } from '../../../sandbox/rehearsal/scenarios/by-kind.ts';
import { ownScenarios } from '../../../sandbox/rehearsal/scenarios/own.ts';
import { renderView } from '../../../simulator/slack/render.ts';
import { rehearseOrThrow } from '../rehearsed.ts';
import { parseConfigOrThrow } from '../small-file.ts';

const [HOME, STANDBY] = ['eu-west-1', 'eu-central-1'];
const LISTENER =
  'arn:aws:globalaccelerator::111122223333:accelerator/0b7c1d52-3e4f-4a60-9b71-8c92da03eb14/listener/5a6b7c8d';

const WITH_HEADERS = readFileSync('examples/configs/cloudfront.yaml', 'utf8');
const BEHIND_CDN = WITH_HEADERS.replace(/ +headers:.*\n/, '');
const WITHOUT_FRONT = BEHIND_CDN.replace('record: origin.', 'record: pay.');
const BEHIND_ACCELERATOR = WITHOUT_FRONT.replace(/ +record: standby-test.*\n/, '')
  .replace('strategy: record', 'strategy: accelerator')
  .replace(
    /hostedZoneId:.*/,
    `endpointGroups: { home: "${LISTENER}/endpoint-group/0a1b2c3d4e5f", standby: "${LISTENER}/endpoint-group/6a7b8c9d0e1f" }`,
  );

async function play(
  text: string,
  closed: Closure,
  name: string,
  { kind, changes }: Pick<Scenario, 'kind' | 'changes'> = {},
): Promise<RehearsalResult & { readonly warnedDialogs: readonly string[] }> {
  const config = parseConfigOrThrow(text);
  const scenarios = kind === undefined ? ownScenarios(config, 'pay') : listScenariosByKind(config, ['pay']);
  const found = scenarios.find((one) => one.name === name && one.kind === (kind ?? one.kind));
  if (found === undefined) throw new Error(`there is no scenario ${name}`);
  const scenario = withClosedBalancers({ ...found, changes: { ...found.changes, ...changes } }, closed);
  const deployment = await loadScenarioDeployment(config, scenario, 'direct');
  const dialogs: string[] = [];
  const { result } = await rehearseOrThrow({
    scenario,
    seed: '1',
    ...deployment,
    onStart: ({ slack: { workspace } }) =>
      workspace.onChange((change) => {
        const view = change.kind === 'view' ? workspace.views.top(change.user) : undefined;
        if (view !== undefined) dialogs.push(renderView(view));
      }),
  });
  expect(JSON.stringify(result)).not.toContain(SECRET_HEADER.value);
  const warnedDialogs = dialogs.filter((text) => text.includes('Only target health was checked'));
  return { ...result, warnedDialogs };
}

const MOVED = { outcome: 'succeeded', world: { trafficRegion: STANDBY } };
const STAYED = { outcome: 'declined', world: { trafficRegion: HOME } };
/** An alert that takes a closed load balancer for a failing one. */
const FALSE_ALERT = /HTTP 403|will not help/;

describe.each(CLOSURES)('load balancers behind a CDN that block Muster’s requests (%s)', (closed) => {
  test.each([
    ['home-region-lost', 'pay is down'],
    ['partial-outage', 'pay fails for some users'],
  ])('behind a CDN, %s raises the alert "%s" and the promote succeeds', async (name, alert) => {
    const result = await play(BEHIND_CDN, closed, name);
    expect(result).toMatchObject(MOVED);
    expect(result.alerts[0]).toContain(alert);
    expect(result.alerts.join('\n')).not.toMatch(FALSE_ALERT);
  });

  test('the dialogs of a planned move warn if only target health could be checked', async () => {
    const result = await play(BEHIND_CDN, closed, 'planned');
    expect(result).toMatchObject({ ...MOVED, alerts: [] });
    expect(result.warnedDialogs).toContainEqual(expect.stringContaining('Show all steps'));
    expect(result.warnedDialogs).toContainEqual(expect.stringContaining('Your approval counts'));
  });

  test('users who are still served are not moved when only AWS APIs stop responding', async () => {
    const result = await play(BEHIND_CDN, closed, 'only-apis-silent');
    expect(result).toMatchObject(STAYED);
    expect(result.alerts.join('\n')).not.toContain('is down');
  });

  test('users are not moved to a standby whose targets are unhealthy', async () => {
    const result = await play(BEHIND_CDN, closed, 'standby-targets-unhealthy');
    expect(result).toMatchObject(STAYED);
    expect(JSON.stringify(result)).toMatch(/0 of \d targets? healthy/);
  });
});

test('a failback succeeds although home drops Muster’s connections and the CDN caches errors', async () => {
  const result = await play(BEHIND_CDN, 'drop', 'after-region-lost', { changes: { cdnCachesErrors: true } });
  expect(result).toMatchObject({ outcome: 'succeeded', world: { trafficRegion: HOME } });
  expect(result.warnedDialogs).toContainEqual(expect.stringContaining('== Failback =='));
  expect(result.alerts.join('\n')).not.toMatch(FALSE_ALERT);
});

test.each(CLOSURES)(
  'a planned move reports NOT CHECKED if an allow-list blocks Muster’s requests (%s)',
  async (closed) => {
    const result = await play(WITHOUT_FRONT, closed, 'planned');
    expect(result).toMatchObject({ ...MOVED, alerts: [] });
    expect(result.steps.find(({ id }) => id === 'verify')?.detail).toContain('NOT CHECKED');
  },
);

test('with verify.headers, Muster detects a 503 from a standby whose targets are healthy', async () => {
  const result = await play(WITH_HEADERS, '403', 'standby-fails');
  expect(result).toMatchObject(STAYED);
  expect(JSON.stringify(result)).toContain('HTTP 503');
});

test('with verify.headers, a drill’s smoke test passes through a restricted load balancer', async () => {
  const result = await play(WITH_HEADERS, '403', 'rehearsal');
  expect(result).toMatchObject({ outcome: 'succeeded', alerts: [] });
  expect(JSON.stringify(result)).not.toContain('closed to Muster');
});

test('a failing region can be taken out of an accelerator although it drops Muster’s requests', async () => {
  const text = BEHIND_ACCELERATOR.replace('    database:', '    serves: both\n    database:');
  const result = await play(text, 'drop', 'standby-fails', { kind: 'take-out' });
  expect(result).toMatchObject({ outcome: 'succeeded', world: { userRegions: [HOME] } });
  expect(result.warnedDialogs).toContainEqual(expect.stringContaining('== Take-out =='));
});

test('an invalid --closed value gets an error that lists the valid ones', () => {
  expect([undefined, ...CLOSURES].map(parseClosure)).toEqual([undefined, '403', 'drop']);
  expect(() => parseClosure('401')).toThrow("--closed takes 403 or drop, not '401'");
});
