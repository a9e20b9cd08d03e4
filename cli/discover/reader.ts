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

  /** `readPage`'s answer, a whole list; on failure an empty one that is not, and a line in `failedReads`. */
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

/** All pages of a list: `readPage` gets the marker of the page before and gives items and the next marker. */
export async function readAllPages<T>(
  readPage: (marker: string | undefined) => Promise<{ items: readonly T[] | undefined; next: string | undefined }>,
): Promise<readonly T[]> {
  const allItems: T[] = [];
  let marker: string | undefined;
  for (let page = 0; page < MAX_PAGES; page += 1) {
    const { items, next } = await readPage(marker);
    allItems.push(...(items ?? []));
    if (next === undefined || next === '') return allItems;
    marker = next;
  }
  throw new Error(`more than ${MAX_PAGES} pages`);
}

/** `{ Marker }` only where there is one: `exactOptionalPropertyTypes` and services alike refuse an undefined one. */
export const withMarker = <K extends string>(key: K, marker: string | undefined): { [name in K]?: string } =>
  (marker === undefined ? {} : { [key]: marker }) as { [name in K]?: string };
