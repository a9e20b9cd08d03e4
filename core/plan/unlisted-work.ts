/** Readiness's findings about the functions and workflows that muster.yaml lacks, as far as plans use them. */

import type { ApplicationConfig } from '../base/config/schema.ts';
import { formatFindingId } from '../checks/finding-ids.ts';
import { listServicesOfKind } from '../compute/rules.ts';
import { hasDatabase } from '../data/kinds.ts';
import { listGuardedTables } from '../data/stores.ts';
import { listMappings } from '../data/streams.ts';

export const CONSUMER_PREFIX = formatFindingId({ kind: 'unsafe-move', subject: 'consumer/' });
export const TASK_PREFIX = formatFindingId({ kind: 'unsafe-move', subject: 'task ' });

/** Returns whether readiness searches the regions for functions that use data which only one of them may write. */
export const searchesForFunctions = (app: ApplicationConfig): boolean =>
  (hasDatabase(app) || listGuardedTables(app).length > 0) &&
  app.readiness?.leaveOut.some(({ check }) => check === 'other-services') !== true;

/** Returns the id prefixes of the findings that the entries of muster.yaml solve. */
export const listSolvedIdPrefixes = (app: ApplicationConfig): readonly string[] => [
  ...listMappings(app).map(({ home }) => `${CONSUMER_PREFIX}${home.uuid} `),
  ...listServicesOfKind(app, 'lambda').flatMap(({ home }) => home.functions.map((name) => `${TASK_PREFIX}${name} `)),
];
