import { describe, expect, test } from 'vitest';
import { readView, type SlackView, toVerdict } from './slack-views.ts';
import { deployTeam, type Fault, type Team } from './team.ts';

/** Fails the standby's next probes. Returns a function that counts those still to fail. */
function missProbes(team: Team, fault: Fault, count: number): () => number {
  let remaining = count;
  team.failRequests(({ isStandby, isProbe }) => {
    if (!isStandby || !isProbe || remaining === 0) return false;
    remaining -= 1;
    return fault;
  });
  return () => remaining;
}

async function expectVerdict(team: Team, views: readonly SlackView[], verdict: string): Promise<void> {
  for (const view of views) {
    const text = await readView(team, view);
    expect.soft(toVerdict(text), `${view}: ${text}\n`).toBe(verdict);
  }
}

async function deployChecked(watch: boolean): Promise<Team> {
  const team = await deployTeam({ file: 'aurora', keys: { watch } });
  await team.runChecks();
  return team;
}

describe.each<Fault>([500, 'reset', 'timeout'])('a probe that gets a %s', (fault) => {
  // Without the watch’s history, an error may only mean that the endpoint needs the writer.
  const unwatchedVerdict = fault === 'timeout' ? 'not-ready' : 'unknown';

  test('changes the recorded verdict only if the watch’s next check fails too', async () => {
    const team = await deployChecked(true);
    await team.pass(20);
    const countRemaining = missProbes(team, fault, 1);
    await team.until(() => countRemaining() === 0, 60);
    await team.pass(10);
    await expectVerdict(team, ['tab', 'readiness', 'status', 'list'], 'ready');
    await team.pass(30);
    missProbes(team, fault, Number.POSITIVE_INFINITY);
    await team.pass(120);
    await expectVerdict(team, ['tab', 'readiness'], 'unknown');
  });

  // Without the watch, only the view sends probes.
  test('changes the status and the list only if the next ones fail too', async () => {
    const team = await deployChecked(false);
    for (const view of ['status', 'list'] as const) {
      const countRemaining = missProbes(team, fault, 1);
      await expectVerdict(team, [view], 'ready');
      expect(countRemaining()).toBe(0);
    }
    missProbes(team, fault, Number.POSITIVE_INFINITY);
    await expectVerdict(team, ['status', 'list'], unwatchedVerdict);
  });

  test('changes the hourly verdict of an unwatched standby only if a second check fails too', async () => {
    const team = await deployChecked(false);
    const { clock } = team.world;
    const end_ms = clock.now_ms() + 5_000;
    team.failRequests(({ isStandby }) => isStandby && clock.now_ms() < end_ms && fault);
    await team.runChecks();
    await expectVerdict(team, ['tab', 'readiness'], 'ready');
    missProbes(team, fault, Number.POSITIVE_INFINITY);
    await team.runChecks();
    await expectVerdict(team, ['tab', 'readiness'], unwatchedVerdict);
  });
});
