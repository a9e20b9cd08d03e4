import { expect, onTestFinished, test, vi } from 'vitest';
import type { ReadinessFinding } from '../../../core/events/readiness.ts';
import { findReadinessChanges, markChangesNotified, selectPostedChanges } from '../../../core/readiness/changes.ts';
import { postReadinessChanges } from '../../../lambdas/readiness/post-changes.ts';
import type { Slack } from '../../../lambdas/slack/slack.ts';
import { renderAsText } from '../../core/messages-text.ts';

const AT = '2026-11-20T03:00:00.000Z';
const finding = (what: string, rest: Partial<ReadinessFinding> = {}): ReadinessFinding => ({
  ...{ id: what, verdict: 'fail', what, checks: ['kms-keys'], since: AT, fix: 'enable it' },
  ...rest,
});
const listKeys = (count: number) => Array.from({ length: count }, (_, nth) => finding(`key ${nth} is off`));
const app = (name: string, added: readonly ReadinessFinding[], resolved: readonly ReadinessFinding[] = []) => ({
  name,
  record: `${name}.example.com`,
  changes: { added, resolved },
  isDisarmed: false,
});

/** Posts to a Slack that accepts only the first `acceptedCount` messages. */
async function post(applications: readonly ReturnType<typeof app>[], acceptedCount = Infinity) {
  const log = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  onTestFinished(() => log.mockRestore());
  const posts: { lines: string[]; threadTs: string | undefined }[] = [];
  const postMessage: Slack['postMessage'] = async (channel, message, options) => {
    if (posts.length >= acceptedCount)
      return { ok: false, failure: { kind: 'rejected', code: 'is_archived', why: 'archived' } };
    posts.push({ lines: renderAsText(message).split('\n'), threadTs: options?.threadTs });
    return { ok: true, value: { channel, ts: `${posts.length}.0` } };
  };
  const result = await postReadinessChanges(async () => ({ postMessage }), 'C0', applications);
  return { ...result, posts, lines: posts.flatMap(({ lines }) => lines) };
}

test('one cause in twelve applications is one line with their names, and hides no other finding', async () => {
  const names = [...'abcdefghijkl'];
  const { posts, lines } = await post([
    ...names.map((name) => app(name, [finding('the quota is low')], [finding('the key is off')])),
    app('wiki', [finding('the bucket is gone')]),
  ]);
  expect(posts).toHaveLength(1);
  expect(lines).toEqual([
    '*Readiness: 2 new problems would stop a promote or make it fail, 1 solved.*',
    `:x: *${names.join(', ')}:* the quota is low. Fix: enable it`,
    ':x: *wiki:* the bucket is gone. Fix: enable it',
    `:white_check_mark: *${names.join(', ')}:* solved: the key is off`,
    expect.stringMatching(/^Details: /),
  ]);
});

test.each([{ fix: 'ask the other account' }, { verdict: 'warn' }] as const)(
  'equal words with %o stay apart',
  async (other) => {
    const { lines } = await post([app('shop', [finding('it is off')]), app('blog', [finding('it is off', other)])]);
    expect(lines.slice(1, -1)).toEqual([expect.stringContaining('*shop:*'), expect.stringContaining('*blog:*')]);
  },
);

test('a lost region is one line, whichever services each application misses', async () => {
  const silent = (service: string) => finding(`no answer from ${service}`, { id: `silent ${service}@us-east-1` });
  const { lines } = await post([app('shop', [silent('ecs'), silent('rds')]), app('blog', [silent('ecs')])]);
  expect(lines.slice(1, -1)).toEqual([expect.stringContaining('*shop, blog:* us-east-1 does not answer (ecs, rds).')]);
});

test('the message keeps the five worst causes, and its thread gets all others', async () => {
  const warnings = listKeys(20).map((one) => ({ ...one, verdict: 'warn' as const }));
  const { posts, lines, postedFindings } = await post([
    app('blog', warnings, [finding('the quota is low')]),
    app('shop', [finding('no answer', { verdict: 'unknown' }), finding('the bucket is gone')]),
  ]);
  expect(posts.map(({ lines, threadTs }) => [lines.length, threadTs])).toEqual([
    [7, undefined],
    [10, '1.0'],
    [8, '1.0'],
  ]);
  expect(lines.slice(1, 4).join()).toMatch(/the bucket is gone.*no answer.*key 0 /);
  expect(lines[6]).toMatch(/^18 more in the thread\. /);
  expect(postedFindings).toHaveLength(23);
  for (const { what } of postedFindings) expect(lines.filter((line) => line.includes(what))).toHaveLength(1);
});

test.each([
  [0, 17, 2],
  [1, 12, 2],
  [2, 2, 2],
  [3, 0, 0],
])(
  'if Slack accepts %i messages, the next check has %i new and %i old findings to post',
  async (accepted, ...counts) => {
    const findings = listKeys(17);
    const told = [finding('the quota is low'), finding('key 16 is off', { verdict: 'warn' })];
    const { changes, ...shop } = app('shop', findings, told);
    const { postedFindings, failedPost } = await post([{ ...shop, changes }], accepted);
    const state = markChangesNotified({ passed: [], findings, told }, selectPostedChanges(changes, postedFindings));
    const { added, resolved } = findReadinessChanges(state, [], AT);
    expect([added.length, resolved.length]).toEqual(counts);
    expect(failedPost !== undefined).toBe(accepted < 3);
  },
);

test('without changes, nothing is posted', async () => {
  expect((await post([app('shop', [])])).posts).toEqual([]);
});
