import type { Flavor } from '../../../scripts/mysql.ts';
import { openTeam } from '../../cli/team.ts';
import { checkRecovery } from '../lost-rows/recovery.ts';
import { narrate } from '../support.ts';
import { checkAccess } from './access.ts';
import { checkFailover } from './failover.ts';
import { loseOrders } from './guide-shop.ts';
import { checkSchemas } from './schemas.ts';
import { checkSessions } from './sessions.ts';
import { checkTypes } from './types.ts';
import { openWorld } from './world.ts';

/** Runs the installed `muster lost-rows` against real servers. Throws if a result is wrong. The lists go into `folder`. */
export async function playLostRowsOfMysql(flavor: Flavor, folder: string): Promise<void> {
  const team = await openTeam();
  const cleanUps: (() => unknown)[] = [team.close];
  try {
    const world = await openWorld(flavor, folder, team.type);
    cleanUps.push(...world.servers.map(({ stop }) => stop));

    await checkFailover(world);
    // The guide's commands have the options of MySQL's own programs.
    if (flavor === 'mysql') await checkRecovery(await loseOrders(world));

    for (const check of [checkTypes, checkSchemas, checkAccess, checkSessions]) await check(world);
    narrate(
      `Types, schemas, grants and certificates give the right results, from the installed archive on Node ${team.node}`,
    );
  } finally {
    for (const cleanUp of cleanUps) await cleanUp();
  }
}
