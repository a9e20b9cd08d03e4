import type { Config } from '../../core/base/config/schema.ts';
import { listEarlierMembers } from '../../core/config/groups.ts';
import { type EarlierMember, formatWaveWarning, hasYetToComeHome } from '../../core/evidence/earlier-waves.ts';
import { tryCallWithin } from '../base/wait-budget.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';
import { readCurrentPlacement } from './placement-history.ts';

const READ_TIMEOUT_MS = 2_000;

/** Returns the warning that an earlier wave is not home yet. Another application's unreadable ledger stops no failback. */
export async function readWaveWarning(
  { config, ledger }: { readonly config: Config; readonly ledger: Ledger },
  name: string,
): Promise<string | undefined> {
  const pendingMembers = listEarlierMembers(config, name).map(async (member): Promise<EarlierMember> => {
    const { application } = member;
    const app = config.applications[application];
    const result = await tryCallWithin(
      READ_TIMEOUT_MS,
      'the ledger',
      Promise.all([loadOperationsBackTo(ledger, application), readCurrentPlacement(ledger, application)]),
    );
    if (app === undefined || !result.ok) return { ...member, state: 'unknown' };
    const [{ operations }, watched] = result.value;
    return { ...member, state: hasYetToComeHome(app, operations, watched?.placement) ? 'away' : 'home' };
  });
  return formatWaveWarning(await Promise.all(pendingMembers));
}
