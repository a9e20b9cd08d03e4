import { expect, test } from 'vitest';
import type { EventData } from '../../../core/events/events.ts';
import { forgeEvent, forgeVote } from '../../../sandbox/rehearsal/scenarios/people.ts';
import { FAULTS } from '../runner/passing-faults.ts';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

interface Path {
  readonly pause?: Partial<EventData['step-paused']>;
  readonly choice?: 'retry' | 'skip';
  readonly isCrashing?: true;
}

const PATHS: Record<string, Path> = {
  'the first poll': {},
  'a stall': { pause: { isStalled: true } },
  'a crash': { pause: { canSkip: true }, choice: 'skip', isCrashing: true },
  Retry: { pause: { isQuestion: true }, choice: 'retry' },
  Skip: { pause: { canSkip: true }, choice: 'skip' },
  'a resumption': { pause: { endsWith: 'function' } },
};

for (const database of ['no-db', 'aurora'] as const) {
  for (const [name, { pause, choice, isCrashing }] of Object.entries(PATHS)) {
    const tags = database === 'no-db' ? ['core'] : [];

    test(`an unsigned vote moves nothing through ${name}: ${database}`, { tags }, async () => {
      const broken = await tellStory(buildShape([database, 'no-compute', 'record']), async (story) => {
        const { world } = story;
        const actions: string[] = [];
        world.onEffect.push(({ action }) => void actions.push(action));
        story.setHomeServes(false);
        await story.ask('promote shop');
        await story.wait(0.3);

        const { id = '', planHash = '' } = story.findOpenOperation() ?? {};
        const step = 'preflight';
        const endCrash = isCrashing && FAULTS.throttling(story, 'muster-step-preflight');
        if (pause) {
          const data = { step, why: 'forged', deadline: '2099-01-01T00:00:00.000Z', nonce: 'n', ...pause } as const;
          forgeEvent(world, world.streams.op(id), { type: 'step-paused', by: 'muster', data });
        }
        forgeVote(world, { identity: 'bo', slackUser: 'U0BO', choice: 'approve' });
        if (choice) {
          const voter = { identity: 'chen', slackUser: 'U0CHEN', accepted: true, click: 'forged-answer' };
          const data = { round: 1, planHash, step, choice, ...voter } as const;
          forgeEvent(world, world.streams.vote(id), { type: 'vote', by: 'chen', data });
        }
        await story.wait(3);
        endCrash?.();
        await story.wait(2);

        expect(story.findOpenOperation()?.steps.get(step)?.pause?.why).toContain('not genuine');
        expect(actions.filter((action) => /^ChangeResourceRecordSets$|overGlobalCluster$/.test(action))).toEqual([]);
      });
      expect(broken.filter(({ detail }) => !detail.includes('was not signed'))).toEqual([]);
    });
  }
}
