import { secondsSince } from './waiting.ts';

/** How often Muster repeats a page while users are down. */
export const PAGE_REPEAT_MINUTES = 15;

/** Subtracts a minute, because a run starts at any second of its minute, and an early page is better than a late one. */
export const isPageRepeatDue = (pagedAt: string, now_ms: number): boolean =>
  secondsSince(pagedAt, now_ms) >= (PAGE_REPEAT_MINUTES - 1) * 60;

export const formatLockCommands = (application: string): string =>
  `/dr lock ${application} REASON in Slack, or npx --no-install muster lock ${application} REASON in a terminal`;
