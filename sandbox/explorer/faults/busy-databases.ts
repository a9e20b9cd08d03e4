import { hasDatabase } from '../../../core/data/kinds.ts';
import { moveWriter } from '../changes/move-by-hand.ts';
import type { Trouble } from '../stage.ts';
import { disturbReplica, failRds } from './faults.ts';

const REFUSAL = failRds('failover-refused', { kinds: ['failover'], code: 'InvalidDBClusterStateFault' });

/** Faults in which a database cannot be promoted for a while. */
export const BUSY_DATABASES: Readonly<Record<string, Trouble>> = {
  'aurora-refuses': REFUSAL,
  /** Aurora refuses failovers until Muster proposes a detach. A person's own call then succeeds. */
  'late-failover': {
    hinders: ['database'],
    begin: (stage, people) => {
      let isOver = false;
      const end = (): void => {
        isOver = true;
        stage.app.services.rds.faults.turnOff('failover-refused');
      };
      const callOnceAsked = async (): Promise<void> => {
        for (; !isOver; await stage.world.clock.sleep(3_000)) {
          const { plan, rounds = [] } = stage.findOpenOperation() ?? {};
          if (plan?.database.method !== 'failover' || rounds.at(-1)?.plan.database.method !== 'detach') continue;
          end();
          await moveWriter(stage, 'failover', 'standby');
        }
      };
      void REFUSAL.begin(stage, people);
      callOnceAsked().catch((error: Error) => stage.note(`not done: late-failover: ${error.message}`));
      return end;
    },
  },
  'follower-reboots': {
    ...disturbReplica((rds, region, id, isOn) => rds.setInstanceStatuses(region, id, isOn ? 'rebooting' : null)),
    fits: hasDatabase,
  },
};
