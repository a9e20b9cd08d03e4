import { expect, test } from 'vitest';
import type { EntranceNews } from '../../../core/watch/entrance-news.ts';
import { formatEntrancePage, listResolvedPages, listStillPaged } from '../../../core/watch/entrance-pages.ts';
import { withEntrances } from '../../../sandbox/rehearsal/scenarios/entrances.ts';
import { buildTestConfig, timeAt } from '../fixture.ts';

const [API, FILES] = ['api.example.org', 'files.example.org'];
const PAGED = [API, FILES].map((record) => ({ application: 'shop', record, incidentName: 'shared' }));

const toNews = (record: string, application = 'shop'): EntranceNews =>
  ({ application, health: { record, detail: 'HTTP 503', since: timeAt(0) } }) as EntranceNews;

test.each([
  ['one has recovered', 3, [API], []],
  ['both have recovered', 3, [API, FILES], ['shared']],
  ['one is removed from the file, and the other fails', 1, [], []],
  ['one is removed from the file, and the other has recovered', 1, [API], ['shared']],
])('a shared incident closes only with its last entrance: %s', (_, entranceCount, recovered, closed) => {
  const recoveries = recovered.map((record) => toNews(record));
  const stillPaged = listStillPaged(withEntrances(entranceCount)(buildTestConfig()), PAGED, recoveries);
  expect(listResolvedPages(PAGED, stillPaged).map(({ incidentName }) => incidentName)).toEqual(closed);
});

test('500 failures share one short page', () => {
  const page = formatEntrancePage(Array.from({ length: 500 }, (_, nth) => toNews(`e${nth}.test`, `app${nth % 100}`)));
  expect(page?.subject).toBe('Muster: 500 entrances of app0, app1, app2 and 97 more fail');
  expect(page?.text).toMatch(/^app0: e0.test fails \(HTTP 503\), .* and 480 more\.\n.*\n.*muster status$/);
});
