import { failApplication } from '../faults/faults.ts';
import type { Stage, Trouble } from '../stage.ts';

async function rollBack({ faults }: Stage): Promise<void> {
  const release = faults.get('broken-release');
  if (release === undefined) throw new Error('no broken release is running');
  release.end();
}

/** The rollback is a trouble of its own, so that it can come with a step or a ledger event, and not only after a time. */
export const RELEASE_TROUBLES: Readonly<Record<string, Trouble>> = {
  'broken-release': failApplication('home', { status: 500 }),
  'release-rolled-back': { begin: rollBack },
};
