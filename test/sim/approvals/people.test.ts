import { expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../../cli/artifacts.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { ANA } from '../../../sandbox/rehearsal/actions.ts';
import type { RehearsalResult } from '../../../sandbox/rehearsal/result.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import {
  expired,
  forgedVote,
  oneApproverOnly,
  requested,
  requesterApprovesSelf,
  twoAccountsOnePerson,
} from '../../../sandbox/rehearsal/scenarios/people.ts';
import { executionDies, homeWakesUpLater } from '../../../sandbox/rehearsal/scenarios/reconciler.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { rehearseOrThrow } from '../rehearsed.ts';

interface Run {
  readonly result: RehearsalResult;
  readonly world: World;
  readonly operation: Operation;
}

async function run(scenario: Scenario): Promise<Run> {
  const config = await loadConfigOrExample();
  const played = await rehearseOrThrow({
    scenario,
    seed: 'people',
    config,
    artifacts: await loadArtifacts(config, 'direct'),
  });
  const operation = requested(played.world);
  if (operation === undefined) throw new Error('there was no request');
  expect(played.result.ledger.verified).toBe(true);
  expect(played.result.calls.filter((call) => call.region === 'us-east-1' && !call.bestEffort)).toEqual([]);
  return { ...played, operation };
}

/** Nothing moved: the writer and the traffic are where they were, and no irreversible call was made. */
function expectNothingMoved({ result, operation }: Run): void {
  expect(result.outcome).toBe('expired');
  expect(result.world).toMatchObject({ writerRegion: 'us-east-1', trafficRegion: 'us-east-1' });
  expect(result.calls.map((call) => call.action)).not.toContain('FailoverGlobalCluster');
  expect(operation.noReturn).toBeUndefined();
}

const minutes = (from: string, to_ms: number): number => (to_ms - Date.parse(from)) / 60_000;
const votes = (world: World, operation: Operation) =>
  (world.ledger().get(world.streams.vote(operation.id)) ?? []).flatMap(({ event }) =>
    event.type === 'vote' ? [event.data] : [],
  );

test('approvers are paged 3 and 7 minutes after an unanswered request', async () => {
  const one = await run(expired);
  expectNothingMoved(one);
  const [first, second, ...more] = one.operation.rounds;
  if (first === undefined || second === undefined) throw new Error('people were asked twice');
  expect(more).toEqual([]);
  const published = one.world.services.sns.published();
  // The last one ends the incident.
  expect(published.at(-1)?.subject).toMatch(/^OK: /);
  const pages = published.filter(({ subject }) => subject?.startsWith('ALARM: ')).map((page) => page.at_ms);
  const after = [3, 7].map((due) => [first, due] as const).concat([0, 3, 7].map((due) => [second, due] as const));
  expect(pages).toHaveLength(after.length);
  for (const [index, [round, due]] of after.entries()) {
    const late = minutes(round.askedAt, pages[index] ?? 0) - due;
    // Two tokens of 30 s may pass before the ledger is read (core/operation/waiting.ts), and then some calls.
    expect(late).toBeGreaterThanOrEqual(0);
    expect(late).toBeLessThan(1.2);
  }
  const kept = minutes(one.operation.ended?.at ?? '', Date.parse(one.operation.rollback?.at ?? ''));
  expect(kept).toBeGreaterThanOrEqual(60);
  expect(kept).toBeLessThan(62.5);
  const standby = one.result.world.services.filter((service) => service.region === 'us-west-2');
  expect(standby.map(({ service, desired }) => [service, desired])).toEqual([
    ['web', 1],
    ['orders', 0],
  ]);
});

test('one approver is not enough, even if the request is extended', { tags: 'core' }, async () => {
  const one = await run(oneApproverOnly);
  expectNothingMoved(one);
  const [round] = one.operation.rounds;
  expect(minutes(round?.askedAt ?? '', Date.parse(round?.deadline ?? ''))).toBeCloseTo(30, 0);
  expect(round?.decision?.outcome).toBe('expired');
  expect(Date.parse(round?.decision?.at ?? '')).toBeGreaterThan(Date.parse(round?.deadline ?? ''));
  expect(votes(one.world, one.operation).map((vote) => [vote.identity, vote.choice, vote.refusal])).toEqual([
    ['bo', 'approve', undefined],
    ['bo', 'extend', undefined],
  ]);
});

test('a requester cannot approve their own request', async () => {
  const one = await run(requesterApprovesSelf);
  expectNothingMoved(one);
  // In the dialog, before anything is a vote.
  expect(votes(one.world, one.operation)).toEqual([]);
});

test('approvals from two Slack accounts of one person count as one vote', async () => {
  const one = await run(twoAccountsOnePerson);
  expectNothingMoved(one);
  expect(votes(one.world, one.operation)).toMatchObject([{ identity: 'ana', slackUser: ANA, accepted: true }]);
});

test('a promote with a forged approval stops before the database failover', async () => {
  const config = await loadConfigOrExample();
  const artifacts = await loadArtifacts(config);
  const { result, world } = await rehearseOrThrow({ scenario: forgedVote, seed: 'people', config, artifacts });
  const operation = requested(world);
  expect(result.outcome).toBe('aborted');
  expect(result.ledger.verified).toBe(false);
  expect(result.world).toMatchObject({ writerRegion: 'us-east-1', trafficRegion: 'us-east-1' });
  expect(result.calls.map((call) => call.action)).not.toContain('FailoverGlobalCluster');
  expect(operation?.noReturn).toBeUndefined();
  const thread = result.channel.map((message) => message.text).join('\n');
  expect(thread).toMatch(/vote#\S+/);
  expect(thread).toContain(`npx --no-install muster ledger verify ${operation?.id}`);
});

test('a home region that recovers after a promote is scaled to zero', async () => {
  const { result, world, operation } = await run(homeWakesUpLater);
  expect(result.outcome).toBe('succeeded');
  expect(result.world.fence).toBe('fenced');
  const home = result.world.services.filter((service) => service.region === 'us-east-1');
  expect(home.map(({ desired, running }) => [desired, running])).toEqual([
    [0, 0],
    [0, 0],
  ]);
  expect(operation.home.fenceActs.map(({ change }) => change.before)).toEqual([
    { min: 4, desired: 6, max: 24, suspended: [] },
    { min: 2, desired: 3, max: 12, suspended: [] },
  ]);
  const [root] = world.slack.workspace.messages.in(world.config.slack.channel);
  expect(JSON.stringify(root?.blocks)).not.toContain('Do not use us-east-1');
});

test('the reconciler forces home’s health check unhealthy once Route 53 responds again', async () => {
  const { world, operation } = await run(homeWakesUpLater);
  const pins = world.calls.filter((call) => call.action === 'UpdateHealthCheck');
  expect(pins.map((call) => call.outcome).slice(0, -1)).toEqual(pins.slice(0, -1).map(() => 'NoAnswer'));
  expect(pins.at(-1)?.outcome).toBe('ok');
  expect(pins.at(-1)?.caller.name).toBe('muster-reconciler');
  expect(operation.notes.filter(({ note }) => note.kind === 'health-check-pinned')).toHaveLength(1);
});

test('a promote that follows a stopped execution does not repeat the completed failover', async () => {
  const { result, world } = await run(executionDies);
  expect(result.outcome).toBe('failed');
  const [first, second] = world.stepFunctions.executions('us-west-2');
  expect([first?.status, second?.status]).toEqual(['ABORTED', 'SUCCEEDED']);
  const again = world.operation(second?.name ?? '');
  expect(again?.plan.database.method).toBe('adopt');
  expect(again?.ended?.outcome).toBe('succeeded');
  expect(result.calls.filter((call) => call.action === 'FailoverGlobalCluster')).toHaveLength(1);
  expect(result.world).toMatchObject({ writerRegion: 'us-west-2', trafficRegion: 'us-west-2' });
});
