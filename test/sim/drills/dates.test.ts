import { expect, test } from 'vitest';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { typeCommand } from '../ready/slack-views.ts';
import { deployTeam, type Team } from '../ready/team.ts';

const ADMIN = 'arn:aws:iam::111122223333:user/admin';

const addAdmin = (text: string): string => text.replace('slack: U01MIA,', `slack: U01MIA, aws: ['${ADMIN}'],`);

async function readHomeTab({ config, play, world }: Team): Promise<string> {
  const reader = world.person(Object.values(config.people)[0]?.slack[0] ?? '');
  return (await play(() => reader.openHome())).text;
}

async function typeInTerminal({ play, world }: Team, line: string, json = false): Promise<string> {
  return (await play(() => new TerminalUser(world, ADMIN).type(line, { json, width: 100 }))).out;
}

test('a passed drill is in readiness, a quiet status and the Home tab, and a failed one has the same advice twice', async () => {
  const team = await deployTeam({ file: 'aurora', edit: addAdmin });
  await team.runChecks();
  expect(await typeCommand(team, 'readiness store', 3)).toContain('none is known to have passed');

  await team.drill();
  expect(await typeCommand(team, 'readiness store', 3)).toContain(
    'the last passed on Friday 20 November; the next is due Thursday 18 February 2027',
  );
  expect(await typeCommand(team, 'status store')).toContain(
    'The last drill passed on Friday 20 November. The next is due on Thursday 18 February 2027.',
  );
  const { applications } = JSON.parse(await typeInTerminal(team, 'readiness store', true));
  expect(applications).toMatchObject([{ drills: { passed: { on: '2026-11-20' }, due: '2027-02-18' } }]);
  // The neighbour has never had a drill.
  expect(await typeCommand(team, 'readiness', 3)).toContain('Next drill: wiki, Friday 4 December.');
  expect(await readHomeTab(team)).toMatch(/Next drill: wiki, Friday 4 December|drill is due on Friday 4 December/);

  team.failRequests(({ isStandby, isProbe, isWrite }) => isStandby && !isProbe && !isWrite && 500);
  await team.drill();
  const advice = /application’s log in eu-central-1, .*curl -gi --connect-to ::store-654321\..*\/dr drill store/;
  const messages = team.world.slack.workspace.messages.ever(team.config.slack.channel);
  expect(JSON.stringify(messages.filter(({ ephemeralFor }) => !ephemeralFor))).toMatch(advice);
  expect(await typeCommand(team, 'readiness store', 3)).toMatch(advice);
  expect(await typeInTerminal(team, 'readiness store')).toMatch(/curl -gi --connect-to.*muster drill store/s);

  const status = await typeCommand(team, 'status store');
  expect(status).toContain('says where to look');
  expect(status).not.toContain('The last drill passed');
});
