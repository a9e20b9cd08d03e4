import { expect, test } from 'vitest';
import { MINUTE_MS } from '../../../sandbox/explorer/stage.ts';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';
import { OBEDIENT_STORIES } from './obedient-stories.ts';

/** `npm run test:stories` plays all stories. */
const stories = Object.entries(OBEDIENT_STORIES).filter(
  ([, { isInCi }]) => isInCi || process.env['OBEDIENT'] === 'all',
);

test.each(stories)('obedient people meet no dead end: %s', async (_, { shape, setup = {}, begin, minutes, ends }) => {
  let ending = '';
  const broken = await tellStory(
    buildShape(shape),
    async (story) => {
      await begin(story);
      const end_ms = story.now_ms() + minutes * MINUTE_MS;
      while (story.now_ms() < end_ms) await Promise.all([story.people.attend('obey', 0.5), story.wait(0.5)]);
      const { isWell, committedIn = [] } = story.history.at(-1) ?? {};
      const isPaged = story.pagedAt_ms.some((at_ms) => at_ms > story.now_ms() - 17 * MINUTE_MS);
      if (isWell) ending = committedIn.includes(story.app.config.home) ? 'home' : 'standby';
      else ending = isPaged ? 'paged' : 'forgotten';
    },
    { setup },
  );
  expect({ broken, ending }).toEqual({ broken: [], ending: ends });
});
