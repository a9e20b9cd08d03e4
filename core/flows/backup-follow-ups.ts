import { findIntentHolder } from '../operation/intent.ts';
import type { Operation } from '../operation/operation.ts';
import { type BaseBackup, findBaseBackup } from '../steps/report/base-backup.ts';

/** The task to restore the base of `muster lost-rows` before it expires. */
export interface BackupFollowUp extends BaseBackup {
  readonly kind: 'backup';
  readonly operation: string;
  readonly region: string;
  readonly isExpired: boolean;
}

/** Once the application has moved again, an expired backup stays on the list for this long. */
const EXPIRY_SHOWN_MS = 7 * 86_400_000;

export const getBackupListedUntil_ms = ({ expiresAt }: BaseBackup): number => Date.parse(expiresAt) + EXPIRY_SHOWN_MS;

/** Lists the backups of ended operations at the time `now`, which defaults to each operation's end. Pure. */
export function listBackupFollowUps(newestFirst: readonly Operation[], now?: string): readonly BackupFollowUp[] {
  return newestFirst.flatMap((operation) => {
    const { ended, facts, id, plan } = operation;
    const backup = findBaseBackup(operation);
    // A promote that only completes an earlier one has lost no rows of its own.
    const isRepeat = facts.lastWriter?.side === 'standby' && plan.database.choice === undefined;
    if (backup === undefined || ended === undefined || isRepeat) return [];
    const now_ms = Date.parse(now ?? ended.at);
    if (now_ms > getBackupListedUntil_ms(backup) && operation !== findIntentHolder(newestFirst)) return [];
    const isExpired = now_ms >= Date.parse(backup.expiresAt);
    return [{ kind: 'backup', operation: id, region: plan.from, ...backup, isExpired }];
  });
}
