import { expect, test } from 'vitest';
import type { NewEvent } from '../../../core/events/events.ts';
import { renderReportHtml } from '../../../core/report/html.ts';
import { renderReportMarkdown } from '../../../core/report/markdown.ts';
import { endedPromote, OperationStreams } from '../../core/messages-world.ts';
import { Past } from './past.ts';

const FENCE_LIFTED: NewEvent = {
  type: 'fence-lifted',
  by: 'muster',
  data: { cause: 'home-writes', why: 'so', restores: false },
};

const openFinding = (operation: string): NewEvent => ({
  type: 'finding-opened',
  by: 'bo',
  data: { finding: `${operation}/1`, operation, what: 'too slow' },
});

test('each of 115 reports keeps the hash that it had before the next operation', async () => {
  const past = new Past();
  const hashes = new Map<string, string>();
  for (let count = 0; count < 115; count += 1) {
    const id = past.add();
    hashes.set(id, (await past.report(id)).report.contentHash);
  }

  for (const [index, [id, hash]] of [...hashes].entries()) {
    const { contentHash, past: runs } = (await past.report(id)).report;
    expect([contentHash, runs.length, runs.at(-1)?.id]).toEqual([hash, Math.min(12, index + 1), id]);
  }
});

test('an operation that never took the lock keeps its hash too', async () => {
  const past = new Past();
  past.add();
  const id = past.add(new OperationStreams().draft().request(), { takesLock: false });
  const { report } = await past.report(id);
  for (let count = 0; count < 12; count += 1) past.add();

  expect(report.past).toHaveLength(1);
  expect((await past.report(id)).report.contentHash).toBe(report.contentHash);
});

test('an operation that was drafted earlier, but ran later, is no earlier run', async () => {
  const past = new Past();
  const draftedFirst = past.add(undefined, { takesLock: false });
  const id = past.add();
  const { contentHash } = (await past.report(id)).report;
  past.start(draftedFirst);

  expect((await past.report(id)).report.contentHash).toBe(contentHash);
});

test('later operations and their findings leave one hash, which the files have', async () => {
  const past = new Past();
  const id = past.add();
  const files = await past.postFiles(id);
  past.put(past.ledger.drill('shop'), openFinding(past.add()));

  const { text, report } = await past.report(id);
  expect(text).toMatch(/\nHash `\w{12}`$/);
  expect(files).toEqual([expect.stringContaining(report.contentHash), expect.stringContaining(report.contentHash)]);
});

const LATE_VOTE = endedPromote().vote('chen', 'abort', { accepted: false }).votes().at(-1) as NewEvent;

test.each<readonly [string, (past: Past, id: string) => void]>([
  ['the end of the fence', (past, id) => past.put(past.ledger.op(id), FENCE_LIFTED)],
  ['a new finding', (past, id) => past.put(past.ledger.drill('shop'), openFinding(id))],
  [
    'a late vote',
    (past, id) => past.put(past.ledger.vote(id), { type: 'vote', by: 'chen', data: LATE_VOTE.data } as NewEvent),
  ],
])(
  'after %s, even during the upload, every form of the report has both hashes and that reason',
  async (reason, change) => {
    const past = new Past();
    const [earlier, id] = [past.add(), past.add()];
    const { contentHash: filesHash } = (await past.report(id)).report;
    await past.postFiles(id, () => change(past, id));
    past.put(past.ledger.drill('shop'), openFinding(earlier));

    const { text, report } = await past.report(id);
    expect(report.contentHash).not.toBe(filesHash);
    expect(report.outdatedFiles).toMatchObject({ hash: filesHash, changes: [reason] });
    for (const form of [text, renderReportHtml(report), renderReportMarkdown(report)]) {
      for (const part of [filesHash.slice(0, 12), report.contentHash.slice(0, 12), `has recorded ${reason}.`])
        expect(form).toContain(part);
    }
  },
);

test('files without a stored hash are said to show the state of their date, once an event has followed', async () => {
  const past = new Past();
  const id = past.add();
  past.put(past.ledger.view(id), { type: 'message-posted', by: 'muster', data: { channel: 'C0DR', ts: '1.2' } });
  past.put(past.ledger.view(id), { type: 'report-attached', by: 'muster', data: {} });
  expect((await past.report(id)).text).toMatch(/\nHash `\w{12}`$/);

  past.put(past.ledger.op(id), FENCE_LIFTED);
  expect((await past.report(id)).text).toMatch(
    /show the state of 2025-01-01 \S+ UTC, so their hash differs\. Since then, the ledger has recorded the end of the fence\.$/,
  );
});

test('a hash that changes without an event of the operation is not blamed on one', async () => {
  const past = new Past();
  const [earlier, id] = [past.add(), past.add()];
  await past.postFiles(id);
  past.ledger.streams.delete(past.ledger.op(earlier));

  expect((await past.report(id)).text).toMatch(/The operation has no later event, .*ledger verify`\.$/);
});
