import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { Random } from '../../../simulator/random.ts';
import { getDatabaseKind } from '../../world/kinds/databases.ts';
import { hasDatabase } from '../faults/faults.ts';
import type { Run } from '../run.ts';

/** Adds unlisted clients to a few runs whose first move leaves a writable database. The rest of the run stays as it was drawn. */
export function withOldClients(random: Random, run: Run, config: ApplicationConfig): Run {
  const [act] = run.acts;
  if (act?.operation !== 'move' || !hasDatabase(config) || random.next() >= 1 / 6) return run;
  if (!getDatabaseKind({ config }).staysWritable && act.method !== 'detach') return run;
  const trouble = { what: 'old-clients', at: 'ended', after_s: 0, lasts_min: 25 };
  return { ...run, acts: run.acts.with(0, { ...act, troubles: [...act.troubles, trouble] }) };
}
