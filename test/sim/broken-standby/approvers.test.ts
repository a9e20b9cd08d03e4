import { expect, test } from 'vitest';
import { buildFleet } from '../../../bench/fleet.ts';
import { listApprovers } from '../../../core/base/people.ts';
import { EMPTY_READINESS, type Readiness } from '../../../core/events/readiness.ts';
import { findDisarmingFinding } from '../../../core/watch/armed/holding-findings.ts';
import { ANA, STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { typeCommand } from '../requests.ts';
import { buildShape } from '../stories/shape.ts';
import { listStreamEvents, type Stage, setStage } from '../world.ts';

async function check({ world, play }: Stage): Promise<Readiness> {
  await play(() => world.lambda.invoke(STANDBY, 'muster-readiness', {}));
  const newest = listStreamEvents(world, world.streams.ready('shop')).at(-1);
  return newest?.type === 'readiness-changed' ? newest.data.state : EMPTY_READINESS;
}

test('readiness finishes while Slack hangs, then names departed approvers, and disarms nothing', async () => {
  const config = buildShape(['aurora', 'ecs', 'stop', 'armed']);
  const stage = await setStage('approvers', () => config);
  const { workspace, faults } = stage.world.slack;
  const departed = listApprovers(config, 'shop').slice(1);
  const users = workspace.spec.users.map((user) => ({
    ...user,
    deleted: departed.some(({ slack }) => slack.includes(user.id)),
  }));
  workspace.spec = { ...workspace.spec, users };

  faults.set('hang');
  const start_ms = stage.world.clock.now_ms();
  const first = await check(stage);
  expect(stage.world.clock.now_ms() - start_ms).toBeLessThan(90_000);
  expect(first.passed).toContain('global-cluster');
  expect(first.passed).not.toContain('approvers');
  expect(first.notChecked).toContainEqual(expect.stringContaining('the approvers'));

  for (const fault of [undefined, 'hang'] as const) {
    faults.set(fault);
    const findings = (await check(stage)).findings.filter(({ checks }) => checks.includes('approvers'));
    expect(findings.map(({ verdict }) => verdict)).toEqual(['fail', ...departed.map(() => 'warn')]);
    expect(Object.values(config.applications).map((app) => findDisarmingFinding(app, findings))).toEqual([undefined]);
  }
  expect(JSON.stringify(workspace.messages.in(config.slack.channel))).toMatch(/too few approvers.*U0BO.*U0CHEN/);
  faults.set(undefined);
  const { ephemeral } = await typeCommand(stage, ANA, '/dr status shop');
  expect(JSON.stringify(ephemeral)).toMatch(/NOT ready.*too few approvers/i);
});

test.each([1, 4])('two runs of readiness for %i applications look each approver up once', async (count) => {
  const stage = await setStage('approvers', () => buildFleet(count));
  await check(stage);
  await check(stage);
  expect(stage.world.slack.workspace.calls.filter(({ method }) => method === 'users.info')).toHaveLength(3);
});
