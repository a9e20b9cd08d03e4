import { normalizeHostName } from './alias.ts';
import { isUserFacingSet, type RecordSet } from './record-sets.ts';

/** The record sets per request. One request covers most names, but geolocation can have hundreds of sets per type. */
const PAGE_SIZE = 100;
/** A safety limit on pagination, far above what any real DNS name needs. */
const MAX_PAGES = 50;

export interface RecordPageRequest {
  readonly HostedZoneId: string;
  readonly StartRecordName: string;
  readonly StartRecordType?: string;
  readonly StartRecordIdentifier?: string;
  readonly MaxItems: number;
}

/** A page of ListResourceRecordSets. It names the next set only if it is truncated. */
interface RecordPage<Set> {
  readonly ResourceRecordSets?: readonly Set[] | undefined;
  readonly NextRecordName?: string | undefined;
  readonly NextRecordType?: string | undefined;
  readonly NextRecordIdentifier?: string | undefined;
}

/**
 * Reads all A, AAAA and CNAME record sets of a DNS name, across result pages. Route 53 lists the sets of a name
 * together.
 */
export async function readAllRecordSets<Set extends RecordSet>(
  HostedZoneId: string,
  name: string,
  readPage: (request: RecordPageRequest) => Promise<RecordPage<Set>>,
): Promise<Set[]> {
  const firstRequest = { HostedZoneId, StartRecordName: name, MaxItems: PAGE_SIZE };
  const sets: Set[] = [];
  let request: RecordPageRequest = firstRequest;
  for (let page = 0; page < MAX_PAGES; page += 1) {
    const {
      ResourceRecordSets = [],
      NextRecordName = '',
      NextRecordType,
      NextRecordIdentifier,
    } = await readPage(request);
    sets.push(...ResourceRecordSets.filter((set) => isUserFacingSet(set, name)));
    if (NextRecordType === undefined || normalizeHostName(NextRecordName) !== normalizeHostName(name)) return sets;
    request = {
      ...firstRequest,
      StartRecordType: NextRecordType,
      ...(NextRecordIdentifier === undefined ? {} : { StartRecordIdentifier: NextRecordIdentifier }),
    };
  }
  throw new Error(`route53:ListResourceRecordSets has more than ${MAX_PAGES} pages for ${name}`);
}
