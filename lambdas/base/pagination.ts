/** No list of a real account has more pages, so more indicate a faulty service. */
const MAX_PAGES = 200;

/** The member of a request that asks for a later page. It is empty for the first page. */
interface Cursor {
  readonly NextToken?: string;
  readonly nextToken?: string;
  readonly Marker?: string;
}
type Paging = Cursor & { readonly NextMarker?: string; readonly IsTruncated?: boolean };

function findNextCursor({ NextToken, nextToken, NextMarker, Marker, IsTruncated }: Paging): Cursor | undefined {
  if (NextToken) return { NextToken };
  if (nextToken) return { nextToken };
  if (NextMarker) return { Marker: NextMarker };
  // On Route 53's last page, `Marker` repeats the marker of the request.
  return Marker && IsTruncated !== false ? { Marker } : undefined;
}

/**
 * Follows an answer's token, and returns the last page with the lists of all pages. Some services cut a list into pages
 * before they filter it, so even an empty page may have a successor. Throws if the pages do not end.
 *
 * Route 53's record sets have no token: their callers read a range of names (core/aws/list-record-sets.ts).
 */
export async function readJoinedPages<Page>(
  readPage: (cursor: Cursor) => Promise<Page>,
  createEndlessError: () => Error = () => new Error('the pages of AWS’s answer do not end'),
): Promise<Page> {
  const lists: Record<string, readonly unknown[]> = {};
  const usedCursors = new Set<string>();
  let cursor: Cursor | undefined = {};
  while (usedCursors.size < MAX_PAGES && !usedCursors.has(JSON.stringify(cursor))) {
    usedCursors.add(JSON.stringify(cursor));
    const page: Page = await readPage(cursor);
    for (const [key, value] of Object.entries(page ?? {}))
      if (Array.isArray(value)) lists[key] = [...(lists[key] ?? []), ...value];
    cursor = findNextCursor(page ?? {});
    if (cursor === undefined) return { ...page, ...lists };
  }
  throw createEndlessError();
}
