import { hasDatabase } from '../../core/data/kinds.ts';
import { listDirectPartners } from '../../core/operation/groups/partners.ts';
import { getRunningRegion } from '../../core/operation/location.ts';
import { type AvailabilityChange, hasOnlyWriteWarning } from '../../core/watch/notifications.ts';
import { tryCallWithin } from '../base/wait-budget.ts';
import { getLatestReadiness, readReadinessHistory } from '../evidence/readiness-history.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';
import type { WatchTarget } from './watch-target.ts';

const LEDGER_WAIT_MS = 2_000;

/** Returns the likely cause of failing test writes, if a database that the application shares is in the other region. */
export async function readPartnerAdvice(
  target: WatchTarget,
  change: AvailabilityChange,
  region: string,
): Promise<string | undefined> {
  if (!hasOnlyWriteWarning(change)) return undefined;
  const result = await tryCallWithin(LEDGER_WAIT_MS, 'the ledger', findDistantDatabase(target, region));
  return result.ok ? result.value : undefined;
}

async function findDistantDatabase({ config, ledger, name }: WatchTarget, region: string): Promise<string | undefined> {
  const { findings } = getLatestReadiness(await readReadinessHistory(ledger, name, 1));
  const owners = findings.flatMap(({ leftBehind: one }) =>
    one?.part === 'application' && one.isOwner ? one.name : [],
  );

  for (const owner of new Set([...owners, ...listDirectPartners(config, name, undefined)])) {
    const app = config.applications[owner];
    if (app === undefined || !hasDatabase(app)) continue;
    const { operations } = await loadOperationsBackTo(ledger, owner);
    const ownerRegion = getRunningRegion(app, operations);
    if (ownerRegion !== region)
      return `Likely cause: the database of ${owner} is in ${ownerRegion}, and ${name} runs in ${region}. Move one of the two, so that both are in one region.`;
  }
  return undefined;
}
