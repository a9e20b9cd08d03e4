import { expect, onTestFinished, test, vi } from 'vitest';
import { readConfig } from '../../../cli/config-file.ts';
import {
  formatOutageTimeline,
  formatTableHead,
  formatTableNotes,
  formatTableRow,
} from '../../../cli/rehearse/outage-text.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { OutageRow } from '../../../sandbox/outages/row.ts';
import { PAST_OUTAGES } from '../../../sandbox/world/past-outages.ts';

const LONG_TEXT = 'Slack: The standby fails. '.repeat(8).trim();

function stubOutput(stream: { isTTY: boolean; columns?: number }) {
  const spy = vi.spyOn(process, 'stdout', 'get').mockReturnValue(stream as typeof process.stdout);
  onTestFinished(() => spy.mockRestore());
}

const formatTimelines = () =>
  PAST_OUTAGES.map((outage) => formatOutageTimeline(outage, [{ at_s: 61, text: LONG_TEXT }])).join('\n');

test('a timeline is not wrapped in a pipe', () => {
  stubOutput({ isTTY: false });
  expect(formatTimelines()).toContain(`\n   1:01  ${LONG_TEXT}\n`);
});

test.each([60, 100])('a timeline fits a terminal of %i columns', (columns) => {
  stubOutput({ isTTY: true, columns });
  expect(
    formatTimelines()
      .split('\n')
      .filter((line) => line.length > columns),
  ).toEqual([]);
});

test('the table fits 80 columns with long names, and shows a broken rule in its row and in the note', async () => {
  stubOutput({ isTTY: true, columns: 80 });
  const config = await readConfig('muster.yaml');
  const application = 'x'.repeat(60);
  const rows = PAST_OUTAGES.map(
    ({ name, title, region, source }): OutageRow => ({
      ...{ outage: name, title, region, source, assumed: '80 % of requests fail', caveat: null, touched: true },
      ...{ paged_s: 1_799, told_s: 60, move: 'none', by: 'muster', failed_min: 120, waiting_min: 30, dataLost_s: 825 },
      ...{ reason: `${application} fails. `.repeat(3), setting: null, broken: ['heals'] },
    }),
  );
  const app = { ...(config.applications['shop'] as ApplicationConfig), watch: false };
  const circumstances = { application, app, hits: 'home', isAsleep: false } as const;
  const text = [
    formatTableHead(circumstances, rows.length),
    ...rows.map((row) => formatTableRow(circumstances, row)),
    formatTableNotes({ ...config, groups: { all: [[application]] } }, circumstances, rows),
  ].join('\n');
  expect(text.split('\n').filter((line) => line.length > 80)).toEqual([]);
  expect(text).toMatch(
    /users only +120\.0 min +30\.0 min +13\.8 min\n +What failed: Kinesis, CloudWatch\.\n.*\(armed\).*Broken: heals.*In 2020-11, Muster broke its own rules: heals/s,
  );
  expect(text).toMatch(/^2026-05 .* press:\n {46}failure-modes\.dev\S+$/m);
  expect(text).toContain('No one is paged: remove "watch: false". People notice after 15 minutes.');
  expect(text).toMatch(/--app chooses another.*without its group all.*the real outages lasted hours\.$/s);
});
