import { expect, test } from 'vitest';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { deployTeam, type Team } from '../ready/team.ts';

const ADMIN = 'arn:aws:iam::111122223333:user/admin';

const addAdmin = (text: string): string => text.replace('slack: U01MIA,', `slack: U01MIA, aws: ['${ADMIN}'],`);

async function exitStatuses({ play, world }: Team, ...lines: string[]) {
  const statuses = [];
  for (const line of lines) statuses.push((await play(() => new TerminalUser(world, ADMIN).type(line))).status);
  return statuses;
}

async function readMetric({ play, world }: Team) {
  await play(() => world.lambda.invoke(world.deployment.region, 'muster-reminders', {}));
  const line = world.lambda.logs.findLast(({ message }) => message.includes('"ApplicationsNotReady":'));
  return JSON.parse(line?.message ?? '{}');
}

test('the exit statuses and the metric follow readiness and the users', async () => {
  const team = await deployTeam({ file: 'aurora', edit: addAdmin });
  const commands = ['readiness store', 'status store'];

  // Unknown is no: the checks have not run yet.
  expect(await exitStatuses(team, ...commands)).toEqual([3, 0]);
  expect(await readMetric(team)).toMatchObject({ ApplicationsNotReady: 2, applications: ['store', 'wiki'] });

  await team.runChecks();
  expect(await exitStatuses(team, ...commands, 'readiness', 'status')).toEqual([0, 0, 0, 0]);
  expect(await readMetric(team)).toMatchObject({
    ApplicationsNotReady: 0,
    _aws: { CloudWatchMetrics: [{ Dimensions: [['Prefix']] }] },
  });

  // Only the watch sees this, so the hourly checks alone would still say "ready".
  team.failRequests(({ isStandby }) => isStandby && 500);
  await team.pass(15 * 60);
  expect(await exitStatuses(team, ...commands, 'readiness wiki', 'readiness')).toEqual([3, 0, 0, 3]);
  expect(await readMetric(team)).toMatchObject({ ApplicationsNotReady: 1, applications: ['store'] });

  team.world.lose(team.app.config.home);
  await team.pass(30);
  expect(await exitStatuses(team, 'status store', 'status store details', 'status')).toEqual([3, 3, 3]);
  expect(await exitStatuses(team, 'readiness nope')).toEqual([1]);
});
