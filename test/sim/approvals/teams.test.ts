import { expect, test } from 'vitest';
import { ANA, askForPromote, BO, HOME } from '../../../sandbox/rehearsal/actions.ts';
import { findOperation } from '../../../sandbox/rehearsal/scenarios/groups.ts';
import { TEAM_SCENARIOS } from '../../../sandbox/rehearsal/scenarios/teams.ts';
import { confirms, offers } from '../../../sandbox/rehearsal/seen.ts';
import { playListedScenario, playScenario, type Run } from '../runs.ts';

/** Returns every text that the channel has shown, also before an edit. */
const listShownTexts = ({ world }: Run): readonly string[] =>
  world.slack.workspace.messages
    .in(world.config.slack.channel)
    .filter(({ ephemeralFor }) => ephemeralFor === undefined)
    .flatMap(({ revisions }) => revisions.map(({ text }) => text));

test('a request expires if only another team’s approvers try to approve it', async () => {
  const run = await playListedScenario('other-team-approves');
  expect(run.result).toMatchObject({ outcome: 'expired', world: { writerRegion: 'us-east-1' } });
  const shown = listShownTexts(run).join('\n');
  expect(shown).toContain('<@U0CHEN> <@U0DEE>');
  expect(shown).not.toContain('<@U0BO>');
});

test('each team approves its own applications in a group promote', async () => {
  const run = await playListedScenario('group-of-two-teams');
  const ends = ['identity', 'shop', 'blog'].map((name) => {
    const operation = findOperation(run.world, name);
    return [operation?.ended?.outcome, operation?.rounds[0]?.decision?.by];
  });
  expect(ends).toEqual([
    ['succeeded', ['chen', 'dee']],
    ['succeeded', ['ana', 'bo']],
    ['succeeded', ['ana', 'bo']],
  ]);
  const needs = new Set(listShownTexts(run).flatMap((text) => /Still needed: (.*)\./.exec(text)?.[1] ?? []));
  expect([...needs]).toEqual([
    'Dee Okafor for identity; Ana Souza, Bo Larsen for shop, blog',
    'Ana Souza, Bo Larsen for shop, blog',
    'Bo Larsen for shop, blog',
  ]);
});

test('a group’s confirmation dialog shows only the applications that the user may approve', async () => {
  const scenario = TEAM_SCENARIOS.find(({ group }) => group !== undefined);
  if (scenario === undefined) throw new Error('no scenario has a group of teams');
  let dialog = '';
  const people: typeof scenario.people = async (world, script) => {
    const bo = world.person(BO);
    await askForPromote(script, world.person(ANA), { application: 'all', reason: `${HOME} does not answer` });
    await bo.waitForMessage(offers('approve'), { timeout_s: 300 });
    await script.pause(20, 20);
    await bo.click('approve');
    dialog = bo.read(await bo.waitForModal(confirms('approve'), { timeout_s: 60 }));
    await bo.dismiss();
    await bo.type('/dr abort all it is only a test');
  };
  const { result } = await playScenario({ ...scenario, people }, '1');
  expect(dialog).toMatch(/Yours is the last approval.*2 applications.*Chen Wei, Dee Okafor for identity/s);
  expect(result.group?.applications.map(({ outcome }) => outcome)).toEqual(['aborted', 'aborted', 'aborted']);
});
