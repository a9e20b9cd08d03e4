import { describeAwsError } from '../aws-account.ts';
import { type Listing, toCompleteListing, toPartialListing } from './search-result.ts';

export interface FailedRead {
  /** `elasticloadbalancing:DescribeTargetGroups`, as IAM writes it. */
  readonly action: string;
  readonly region: string;
  readonly isDenied: boolean;
  readonly errorText: string;
}

/** Reads what can be read, and remembers what could not: a missing permission must not hide the rest. */
export class AccountReader {
  readonly failedReads: FailedRead[] = [];

  /** Returns the whole list. If `read` fails, it returns an empty, partial one, and adds to `failedReads`. */
  async list<T>(region: string, action: string, read: () => Promise<readonly T[]>): Promise<Listing<T>> {
    try {
      return toCompleteListing(await read());
    } catch (error) {
      const { isDenied, text } = describeAwsError(error);
      this.failedReads.push({ action, region, isDenied, errorText: text });
      return toPartialListing([]);
    }
  }
}

/** A list longer than this is a defect of the service: no account has that many. */
const MAX_PAGES = 200;

/** Returns the items of all pages. */
export async function readAllPages<Page, Item>(
  pages: AsyncIterable<Page>,
  getItems: (page: Page) => readonly Item[] | undefined,
): Promise<readonly Item[]> {
  const items: Item[] = [];
  let pageCount = 0;
  for await (const page of pages) {
    pageCount += 1;
    if (pageCount > MAX_PAGES) throw new Error(`more than ${MAX_PAGES} pages`);
    items.push(...(getItems(page) ?? []));
  }
  return items;
}

/** Yields the pages of an API that has no paginator in the SDK. */
export async function* paginate<Page>(
  readPage: (marker: string | undefined) => Promise<Page>,
  getNextMarker: (page: Page) => string | undefined,
): AsyncIterable<Page> {
  let marker: string | undefined;
  do {
    const page = await readPage(marker);
    yield page;
    marker = getNextMarker(page);
  } while (marker);
}
