import type { ApplicationConfig } from '../../base/config/schema.ts';
import { hasDatabase } from '../../data/kinds.ts';
import { hasTables } from '../../data/stores.ts';

/** Returns what a planned move loses. A runbook cannot know of a later restore, so it states its condition. */
export function formatPlannedLoss(app: ApplicationConfig): string {
  const condition = hasDatabase(app) ? ' if home still uses the database in muster.yaml' : '';
  return hasTables(app)
    ? `No loss is expected${condition}, but late table writes may be overwritten`
    : `No loss is expected${condition}`;
}
