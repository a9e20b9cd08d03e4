import { isApprovedByMuster } from '../../core/operation/armed.ts';
import type { Played } from '../explorer/play.ts';
import { lost_ms } from '../rehearsal/measure.ts';
import { getDatabaseId } from '../world/databases.ts';
import { formatAssumedRequests, isTouched, type PastOutage } from '../world/past-outages.ts';
import { type Circumstances, type Outcome, readOutcome } from './play.ts';
import { listReasons } from './reasons.ts';

/** The result of one outage, as `--json` prints it. */
export interface OutageRow extends Pick<Outcome, 'paged_s' | 'told_s' | 'failed_min' | 'waiting_min'> {
  readonly outage: string;
  readonly title: string;
  readonly region: string;
  readonly source: string;
  readonly assumed: string;
  readonly caveat: string | null;
  readonly touched: boolean;
  /** The database's method. `none` moves only users. */
  readonly move: string | null;
  readonly by: 'people' | 'muster' | null;
  /** The seconds of confirmed writes that are gone at the end. Null if muster.yaml names no database and no store. */
  readonly dataLost_s: number | null;
  readonly reason: string | null;
  readonly setting: string | null;
  readonly broken: readonly string[];
}

/** Returns the largest true loss of the database, the tables and the buckets. */
function measureDataLost_s({ stage: { app, world } }: Played): number | null {
  const { database } = app.config;
  const losses_s = [
    ...(database.kind === 'none' ? [] : [lost_ms(app, getDatabaseId(database)) / 1000]),
    ...world.storeTruth(app).map(({ trueLoss_s }) => trueLoss_s),
  ];
  return losses_s.length === 0 ? null : Number(Math.max(...losses_s).toFixed(3));
}

export function buildRow(outage: PastOutage, circumstances: Circumstances, played: Played): OutageRow {
  const outcome = readOutcome(played);
  const { paged_s, told_s, move, failed_min, waiting_min } = outcome;
  const reasons = listReasons({ ...circumstances, ...outcome, outage });
  return {
    outage: outage.name,
    title: outage.title,
    region: outage.region,
    source: outage.source,
    assumed: formatAssumedRequests(outage, circumstances.app),
    caveat: outage.caveat ?? null,
    touched: isTouched(outage, circumstances.app),
    paged_s,
    told_s,
    move: move?.plan.database.method ?? null,
    by: move === undefined ? null : isApprovedByMuster(move) ? 'muster' : 'people',
    failed_min,
    waiting_min,
    dataLost_s: move === undefined ? 0 : measureDataLost_s(played),
    reason: reasons.map(({ why }) => why).join(' ') || null,
    setting: reasons.flatMap(({ setting }) => setting ?? []).join(' ') || null,
    broken: [...new Set(played.failures.map(({ rule }) => rule))],
  };
}
