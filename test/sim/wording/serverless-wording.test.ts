import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { buildReportSections } from '../../../core/report/sections.ts';
import { readOperationReport } from '../../../sandbox/rehearsal/operation-report.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { type Story, tellStory } from '../stories/story.ts';

const ABSENT_PARTS =
  /\btasks?\b|load.?balanc|database|\bwriter\b|\bcluster|listener|: muster.yaml names no services|scaleOut|its compute/i;

/** The example, with the Slack accounts that a story's people use. */
const readExample = (): ReturnType<typeof parseConfigOrThrow> =>
  parseConfigOrThrow(
    readFileSync('examples/configs/serverless.yaml', 'utf8').replace('U01MIA', 'U0ANA').replace('U01RAJ', 'U0BO'),
  );

/** Returns the dialogs and the Home tab. The other answers are in the channel. */
async function openViews(story: Story): Promise<readonly string[]> {
  const texts = [(await story.world.person('U0ANA').openHome()).text];
  for (const line of ['status api', 'status api details', 'plan api', 'readiness api', 'history api', 'report api'])
    texts.push(await story.look(line));
  return texts;
}

test('no message about a serverless application speaks of tasks, load balancers or a database', async () => {
  const failures = await tellStory(readExample(), async (story) => {
    const texts: string[] = [];
    const run = async (command: string): Promise<void> => {
      texts.push(await story.ask(`${command} api`));
      await story.people.attend('approve', 20);
      expect(story.listOperations().at(-1)).toMatchObject({ plan: { kind: command }, ended: { outcome: 'succeeded' } });
      texts.push(...(await openViews(story)));
    };
    await story.world.lambda.invoke(story.app.config.standby, 'muster-readiness', {});
    for (const command of ['drill', 'promote', 'failback']) await run(command);
    const repair = await story.begin('standby-cannot-write');
    await story.run('drill api');
    expect((await story.run('promote api'))?.ended?.outcome).toBe('aborted');
    repair();
    story.setHomeServes(false);
    await story.wait(2);
    texts.push(...(await openViews(story)));
    await run('promote');
    story.setHomeServes(true);
    await story.wait(5);
    await run('failback');
    for (const operation of story.listOperations())
      texts.push(JSON.stringify(buildReportSections(readOperationReport(story.world, operation)), null, 1));
    const lines = new Set([...texts, story.readSlack(), ...story.pages].flatMap((text) => text.split('\n')));
    expect([...lines].filter((line) => ABSENT_PARTS.test(line))).toEqual([]);
  });
  expect(failures).toEqual([]);
});
