import { expect, test } from 'vitest';
import { decideLapse, formatStaleResults, type LapseFacts } from '../../../core/watch/stale-readiness.ts';
import { getShop } from '../fixture.ts';

const toTime = (clock: string): string => `2026-11-20T${clock}:00.000Z`;

/** Plays the watch's checks from `from` until 16:00, and returns when the results went stale or fresh. */
function listPosts(runEnds: readonly string[], from = '11:00'): readonly string[] {
  const posts: string[] = [];
  let recorded: LapseFacts['recorded'];
  for (let now_ms = Date.parse(toTime(from)); now_ms <= Date.parse(toTime('16:00')); now_ms += 300_000) {
    const now = new Date(now_ms).toISOString();
    const lapse = decideLapse({ now, checkedAt: runEnds.map(toTime).findLast((at) => at <= now), recorded });
    if (lapse === recorded?.lapse) continue;
    if (lapse === 'stale' || recorded?.lapse === 'stale') posts.push(`${now.slice(11, 16)} ${lapse ?? 'fresh'}`);
    recorded = lapse && { lapse, at: now };
  }
  return posts;
}

test.each<[string, string[], string[], string?]>([
  ['every run ends', ['10:53', '11:53', '12:53', '13:53', '14:53'], []],
  ['every other run fails, and the next takes 12 minutes', ['10:53', '13:04', '15:04'], []],
  ['every run fails', ['10:53'], ['13:05 stale']],
  ['runs fail, and work again', ['10:53', '14:53'], ['13:05 stale', '14:55 fresh']],
  ['runs fail twice', ['08:53', '12:53'], ['12:05 stale', '12:55 fresh', '15:05 stale']],
  ['all of Muster was down for hours', ['08:53', '13:53', '14:53'], [], '13:10'],
  ['Muster is back during a slow run', ['08:53', '14:04', '15:04'], [], '13:50'],
  ['a new deployment waits for its first run', ['11:53', '12:53', '13:53', '14:53'], []],
  ['the first run of a new deployment fails', ['12:53', '13:53', '14:53'], []],
  ['no run of a deployment ever ends', [], ['14:20 stale'], '11:10'],
])('posts about stale results if %s', (_, runEnds, posts, from) => {
  expect(listPosts(runEnds, from)).toEqual(posts);
});

test('the message names the armed applications, and the log', () => {
  const format = (armedCount: number): string => {
    const armed = { ...getShop(), armed: { veto_s: 120, maxLoss_s: 300 } };
    const entries = Array.from({ length: 12 }, (_, nth) => [`app${nth}`, nth < armedCount ? armed : getShop()]);
    const config = { applications: Object.fromEntries(entries) };
    return formatStaleResults(config, { region: 'us-west-2' }, toTime('10:53'));
  };

  expect(format(7)).toContain('failover of app0, app1, app2, app3, app4 and 2 more is blocked');
  expect(format(0)).not.toContain('failover');
  expect(format(0)).toContain('--region us-west-2 --log-group-name /aws/lambda/muster-readiness');
});
