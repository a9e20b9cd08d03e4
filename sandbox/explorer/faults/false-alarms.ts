import { hasZone } from '../../../core/base/config/traffic-zone.ts';
import { recordsOf } from '../../rehearsal/led.ts';
import { upsertRecords } from '../changes/move-by-hand.ts';
import type { Stage, Trouble } from '../stage.ts';
import { hasDatabase } from './faults.ts';
import { showHomeStatus } from './write-faults.ts';

/** Home's load balancer gets a new name, and the team's records follow it. muster.yaml keeps the old one. */
async function replaceBalancer(stage: Stage): Promise<void> {
  const { app, world } = stage;
  const { application } = app;
  const { awsName } = application;
  const oldName = app.config.traffic.home.target.toLowerCase();
  const newName = oldName.replace('.', '-new.');
  const sets = recordsOf(world, app, stage.now_ms())
    .map((set) => JSON.stringify(set))
    .filter((set) => set.includes(oldName));
  if (sets.length === 0) throw new Error('no record leads home');
  let isOldGone = false;
  application.awsName = (name, at_ms) =>
    name === oldName && isOldGone ? undefined : awsName(name === newName ? oldName : name, at_ms);
  await upsertRecords(
    stage,
    sets.map((set) => JSON.parse(set.replace(oldName, newName))),
  );
  await world.clock.sleep(120_000);
  isOldGone = true;
}

const showUnrepaired = (status: string, isWorking: boolean): Trouble => ({
  ...showHomeStatus(status, isWorking),
  // Without a test write, Muster must believe the status.
  fits: (app) => hasDatabase(app) && (!isWorking || app.verify.writeUrl !== undefined),
});

/** Changes that look like an outage while users are served, and a real outage that looks the same. */
export const FALSE_ALARMS: Readonly<Record<string, Trouble>> = {
  'home-database-needs-repair': showUnrepaired('incompatible-network', true),
  'home-upgrade-fails': showUnrepaired('upgrade-failed', false),
  'hand:balancer-replaced': { fits: ({ traffic }) => hasZone(traffic), takesOver: true, begin: replaceBalancer },
};
