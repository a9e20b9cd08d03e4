import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { getWatchContext, type WatchContext } from '../../../core/features/watch/situation.ts';
import type { Dependencies } from '../../engine/dependencies.ts';
import { loadOperationsBackTo } from '../../engine/recent-operations.ts';

/** One application in a run of the watch. */
export interface WatchTarget extends Dependencies {
  readonly name: string;
  readonly app: ApplicationConfig;
  /** By group: the newest attempt of this run to page for it. */
  readonly groupPages: Map<string, Promise<void>>;
}

export const loadWatchContext = async ({ ledger, name, app }: WatchTarget): Promise<WatchContext> =>
  getWatchContext((await loadOperationsBackTo(ledger, name)).recent, app);
