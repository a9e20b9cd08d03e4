import { expect, test, vi } from 'vitest';
import { AccountReader, paginate, readAllPages } from '../../../../cli/discover/account/reader.ts';

test.each<[string, (marker: number) => { NextToken?: number; IsTruncated?: boolean }]>([
  ['more than 200 pages', (marker) => ({ NextToken: marker + 1 })],
  ['repeat without end', (marker) => ({ NextToken: (marker % 3) + 1 })],
  ['cut off', () => ({ IsTruncated: true })],
])('a listing fails if its pagination does not end properly: %s', async (message, getPage) => {
  const pages = paginate(
    async (marker: number | undefined) => getPage(marker ?? 0),
    (page) => page.NextToken,
  );
  await expect(readAllPages(pages, () => [])).rejects.toThrow(message);
});

test('a listing is marked incomplete if one of its entries has no name', async () => {
  const listing = await new AccountReader().list('global', 's3:ListAllMyBuckets', async () => [
    { name: 'a', host: undefined },
    { name: 7 },
    null,
  ]);
  expect(listing).toEqual({ items: [{ name: 'a', host: undefined }], isComplete: false });
});

test.each([
  [503, 5],
  [403, 8],
])('if AWS always returns HTTP %i, discover sends %i of 8 requests', async (httpStatusCode, count) => {
  const reader = new AccountReader();
  const read = vi.fn(() => Promise.reject(Object.assign(new Error('no'), { $metadata: { httpStatusCode } })));
  for (let index = 0; index < 8; index += 1)
    expect((await reader.list('eu-west-1', 'ecs:ListServices', read)).isComplete).toBe(false);
  expect(read).toHaveBeenCalledTimes(count);
});
