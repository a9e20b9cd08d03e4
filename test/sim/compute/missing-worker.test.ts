import { expect, test } from 'vitest';
import type { Side } from '../../../core/base/side.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import type { Trouble } from '../../../sandbox/explorer/stage.ts';
import { IN_STANDBY } from '../exits/failing-call.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

/** A deployment has replaced the mapping, so Lambda no longer knows the UUID in muster.yaml. */
const replaceMapping = (side: Side): Trouble => ({
  hinders: ['capacity'],
  begin: ({ app, world: { rules } }) => {
    const missing = { kind: 'error', code: 'ResourceNotFoundException', status: 404, message: 'gone' } as const;
    rules.push(({ action, region }) =>
      region === app.config[side] && action.endsWith('EventSourceMapping') ? { ...missing, latency_ms: 50 } : undefined,
    );
    return () => {};
  },
});

function measure_s(move: Operation | undefined, step: 'fence' | 'stop-writes' | 'switch-workers'): number {
  const { endedAt = '', startedAt = '' } = move?.steps.get(step) ?? {};
  return (Date.parse(endedAt) - Date.parse(startedAt)) / 1000;
}

test('a deleted worker in the standby delays no rescue, and people are told to start it', async () => {
  const brokenRules = await tellStory(buildShape(['no-db', 'lambda', 'mapping']), async (story) => {
    await story.begin('the mapping is replaced', replaceMapping('standby'));
    story.setHomeServes(false);
    await story.wait(1);

    const move = await story.run('promote shop');
    expect(measure_s(move, 'switch-workers')).toBeLessThan(10);
    await story.wait(0.2);
    expect(story.readUsers()).toEqual(IN_STANDBY);
    expect(story.readSlack()).toContain('*Do this now:* start the worker mailer in us-west-2');
    expect(story.readSlack()).toContain('mailer (it does not exist');
  });
  expect(brokenRules).toEqual([]);
});

test.each<['fence' | 'stop-writes', readonly ShapeWord[]]>([
  ['fence', ['replica']],
  ['stop-writes', ['no-db', 'table', 'one-region']],
])('`%s` does not wait for a deleted worker at home, and names its successor', async (step, words) => {
  const brokenRules = await tellStory(buildShape([...words, 'lambda', 'mapping']), async (story) => {
    await story.ask('promote shop');
    await story.begin('the mapping is replaced', replaceMapping('home'));
    await story.attendUntil(({ steps }) => steps.get(step)?.status === 'done');

    const move = story.findOpenOperation();
    expect(measure_s(move, step)).toBeLessThan(60);
    expect(move?.steps.get(step)?.detail).toContain('NOT stopped, and may write: whatever has replaced mailer');
  });
  expect(brokenRules).toEqual([]);
});
