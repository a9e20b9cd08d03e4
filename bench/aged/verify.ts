// Verifies a history in its own process, without the SDK and KMS. Prints the number of events.
import { readFileSync } from 'node:fs';
import { verifyAllStreams } from '../../cli/ledger/verify.ts';
import { buildHistory } from './history.ts';

/** About the 1 MB of a page from DynamoDB. */
const PAGE_ITEMS = 700;

const { sample, names, days, region } = JSON.parse(readFileSync(process.argv[2] ?? '', 'utf8'));
const history = buildHistory(sample, names, days);
const { eventCount, faults } = await verifyAllStreams(
  {
    listStreams: async () => [...history.keys()],
    readItems: async function* (name) {
      const stream = history.get(name);
      for (let offset = 0; stream !== undefined && offset < stream.count; offset += PAGE_ITEMS)
        yield Array.from({ length: Math.min(PAGE_ITEMS, stream.count - offset) }, (_, index) =>
          stream.getItem(offset + index + 1),
        );
    },
    hasValidMac: async () => true,
  },
  region,
);
if (faults.length > 0) throw new Error(`the history is not whole: ${faults[0]}`);
console.log(eventCount);
