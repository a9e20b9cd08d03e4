import { expect, test } from 'vitest';
import { toLedgerExportLine } from '../../../core/features/report/export.ts';
import { formatEndedLines } from '../../../core/slack/messages/root-ended.ts';
import { config, ID, over } from '../messages-world.ts';

test('the last message says where the things to do are that it has no room for', () => {
  const toDo = ['disable one', 'disable two', 'disable three'];
  const streams = over({}, { toDo });
  const operation = streams.operation();
  const text = formatEndedLines(operation, operation.ended ?? expect.unreachable(), config).join('\n');
  expect(text).toContain('Read 1 more under `toDo` in the output of `npx muster ledger export --since 2026-11-20`.');
  const end = streams.records.get(`op#us-west-2#${ID}`)?.at(-1) ?? expect.unreachable();
  expect(JSON.parse(toLedgerExportLine(end))).toMatchObject({
    at: expect.stringMatching(/^2026-11-20/),
    data: { report: { toDo } },
  });
});
