import { expect, test } from 'vitest';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';
import { press, waitForEndOrQuestion } from './steps.ts';

test('status advises no reprotect during a failback, and the plan after a reprotect knows of the new replica', async () => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record', 'fence']), async (story) => {
    await story.run('promote shop');
    await story.ask('failback shop');
    await story.attendUntil(({ steps }) => steps.has('recreate-home'));
    const status = await story.look('status shop');
    expect(status).toContain('A failback is under way');
    expect(status).not.toContain('build a standby');
    await story.people.attend('approve', 60);
    await story.wait(2);
    expect((await story.run('reprotect shop'))?.ended?.outcome).toBe('succeeded');
    const dialog = await story.look('promote shop');
    expect(dialog).toContain('This is a REAL promote');
    expect(dialog).not.toContain('NOT ready');
  });
  expect(broken).toEqual([]);
});

test('with mayDelete: false, status notices the deletion, and DONE leads to the commands for the standby', async () => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record', 'no-delete']), async (story) => {
    await story.run('promote shop', { method: 'Promote the replica by force' });
    await story.wait(2);
    expect(await story.look('status shop')).toContain('takes writes');
    const { home } = story.app.config;
    await story.callByHand(home, story.app.services.rds.service, 'ModifyDBInstance', {
      DBInstanceIdentifier: 'shop-a',
      DeletionProtection: false,
    });
    await story.callByHand(home, story.app.services.rds.service, 'DeleteDBInstance', {
      DBInstanceIdentifier: 'shop-a',
      FinalDBSnapshotIdentifier: 'last',
    });
    await story.wait(15);
    expect(await story.look('status shop')).not.toContain('takes writes');
    const asked_ms = story.now_ms();
    await story.run('failback shop');
    await story.wait(0.5);
    expect(story.readSlack(asked_ms)).toContain('`/dr status shop details` prints the commands');
    expect(story.readSlack(asked_ms)).not.toContain('[Rebuild the standby]');
    expect(await story.look('status shop details')).toMatch(/delete-db-instance.*create-db-instance-read-replica/s);
  });
  expect(broken).toEqual([]);
});

test('a failback whose verification was skipped can be finished, as its message advises', async () => {
  const broken = await tellStory(buildShape(['aurora', 'ecs', 'record']), async (story) => {
    await story.run('promote shop');
    await story.ask('failback shop');
    await story.attendUntil(({ noReturn }) => noReturn !== undefined);
    const heal = await story.begin('home-fails-60-percent');
    await waitForEndOrQuestion(story, 15);
    await story.wait(0.2);
    await press(story, 'Skip ...', 'U0BO');
    await story.submit({ account: 'U0BO' });
    await story.wait(1);
    expect(story.listOperations().at(-1)?.steps.get('verify')?.outcome).toBe('skipped');
    heal();
    await story.wait(1);
    expect((await story.run('failback shop'))?.ended?.outcome).toBe('succeeded');
  });
  expect(broken).toEqual([]);
});
