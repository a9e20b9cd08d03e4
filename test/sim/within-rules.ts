import { expect } from 'vitest';
import { tellStory } from './stories/story.ts';

/** Plays a story that must break no rule. */
export async function playWithinRules(...story: Parameters<typeof tellStory>): Promise<void> {
  expect(await tellStory(...story)).toEqual([]);
}
