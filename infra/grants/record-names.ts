import { splitIntoChunks } from '../../core/base/chunks.ts';
import { type Grant, unique } from './grant.ts';

/** The names that one call may change together. IAM allows that call only if one statement has them all. */
interface RecordNames {
  readonly zoneArn: string;
  readonly names: readonly string[];
}

/** Leaves room for the rest of a statement in a managed policy of 6,144 characters. */
const MAX_NAMES_LENGTH = 5_000;
/** An upper bound for the length of a zone's ARN. It is counted per application, as each may have its own zone. */
const ZONE_ARN_LENGTH = 80;

/** Returns the right to change exactly these records, in as many statements as their names need. */
export const allowChangeRecordNames = (
  sid: string,
  action: 'CREATE' | 'UPSERT' | 'DELETE',
  types: readonly string[],
  records: readonly RecordNames[],
): readonly Grant[] =>
  splitIntoChunks(records, MAX_NAMES_LENGTH, ({ names }) => JSON.stringify(names).length + ZONE_ARN_LENGTH).map(
    (chunk, index) => ({
      sid: index === 0 ? sid : `${sid}${index + 1}`,
      actions: ['route53:ChangeResourceRecordSets'],
      resources: unique(chunk.map(({ zoneArn }) => zoneArn)),
      conditions: {
        'ForAllValues:StringEquals': {
          'route53:ChangeResourceRecordSetsNormalizedRecordNames': unique(chunk.flatMap(({ names }) => names)),
          'route53:ChangeResourceRecordSetsRecordTypes': types,
          'route53:ChangeResourceRecordSetsActions': [action],
        },
      },
    }),
  );
