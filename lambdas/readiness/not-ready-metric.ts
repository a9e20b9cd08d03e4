import { emitMetric } from '../base/metric.ts';
import type { QueryContext } from '../slack/commands/query.ts';
import { loadOverviews } from '../status/home-tab/load-overviews.ts';

/**
 * Publishes how many applications `/dr readiness` does not call ready. Their names are in the log line only, because
 * CloudWatch bills each value of a dimension as a metric.
 */
export async function emitNotReadyMetric(context: QueryContext): Promise<void> {
  const overviews = await loadOverviews(context, Object.keys(context.config.applications));
  const applications = overviews
    .filter((overview) => 'why' in overview || overview.verdict.answer !== 'ready')
    .map(({ application }) => application);
  emitMetric('ApplicationsNotReady', applications.length, { applications });
}
