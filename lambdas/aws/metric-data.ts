import {
  CloudWatchClient,
  GetMetricDataCommand,
  type GetMetricDataInput,
  type MetricDataResult,
} from '@aws-sdk/client-cloudwatch';
import { splitIntoChunks } from '../../core/base/chunks.ts';
import { type ClientOptions, cachePerRegion, createClientConfig } from '../base/clients.ts';

export const getMetricsClient = cachePerRegion(
  (region, options: ClientOptions) => new CloudWatchClient(createClientConfig(region, options)),
);

/** A safety limit on pagination. One response holds up to 100,800 data points, and Muster requests far fewer. */
const MAX_PAGES = 5;
/**
 * CloudWatch has rejected calls with more than 5 SEARCH expressions (github.com/grafana/grafana, issue 20057), although
 * its guide allows 100 in a graph.
 */
const MAX_SEARCHES_PER_CALL = 5;

/**
 * Returns the results of GetMetricData, and throws if any is incomplete. The API call succeeds even if CloudWatch could
 * not compute a result, which would look like "no data" (API reference, MetricDataResult, `StatusCode`).
 */
export async function readMetricData(
  client: CloudWatchClient,
  input: GetMetricDataInput,
): Promise<readonly MetricDataResult[]> {
  const queries = input.MetricDataQueries ?? [];
  const laterSearches = queries
    .filter(({ Expression }) => Expression?.startsWith('SEARCH('))
    .slice(MAX_SEARCHES_PER_CALL);
  const calls = [
    queries.filter((query) => !laterSearches.includes(query)),
    ...splitIntoChunks(laterSearches, MAX_SEARCHES_PER_CALL),
  ];
  return (
    await Promise.all(calls.map((MetricDataQueries) => readPages(client, { ...input, MetricDataQueries })))
  ).flat();
}

async function readPages(client: CloudWatchClient, input: GetMetricDataInput): Promise<readonly MetricDataResult[]> {
  let results: readonly MetricDataResult[] = [];
  let nextPageInput: { readonly NextToken?: string } = {};
  for (let page = 1; page <= MAX_PAGES; page += 1) {
    const {
      MetricDataResults = [],
      Messages = [],
      NextToken,
    } = await client.send(new GetMetricDataCommand({ ...input, ...nextPageInput }));
    if (Messages.some(({ Code }) => Code === 'MaxMetricsExceeded')) throw createIncompleteError('MaxMetricsExceeded');
    results = appendPage(results, MetricDataResults);
    if (NextToken === undefined) {
      const incompleteResult = results.find(({ StatusCode = 'Complete' }) => StatusCode !== 'Complete');
      if (incompleteResult !== undefined) throw createIncompleteError(incompleteResult.StatusCode);
      return results;
    }
    nextPageInput = { NextToken };
  }
  throw createIncompleteError(`more than ${MAX_PAGES} pages`);
}

const createIncompleteError = (why: string | undefined): Error =>
  new Error(`CloudWatch gave no complete answer (${why})`);

/** A result with `PartialData` goes on in the next page, under the same id and label. */
function appendPage(
  earlierResults: readonly MetricDataResult[],
  page: readonly MetricDataResult[],
): readonly MetricDataResult[] {
  const merged = [...earlierResults];
  for (const result of page) {
    const partialIndex = earlierResults.findIndex(
      (earlier) => earlier.StatusCode === 'PartialData' && earlier.Id === result.Id && earlier.Label === result.Label,
    );
    const partial = earlierResults[partialIndex];
    if (partial === undefined) merged.push(result);
    else {
      const Timestamps = [...(partial.Timestamps ?? []), ...(result.Timestamps ?? [])];
      merged[partialIndex] = { ...result, Timestamps, Values: [...(partial.Values ?? []), ...(result.Values ?? [])] };
    }
  }
  return merged;
}
