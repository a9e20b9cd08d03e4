import { listEntranceApps } from '../../../core/base/config/entrances.ts';
import type { Side } from '../../../core/base/side.ts';
import { ENTRANCE_PLACES, type EntranceHealth } from '../../../core/plan/health/entrance-health.ts';
import { updateEntrance } from '../../../core/watch/entrances.ts';
import { listEntranceObjections } from '../../../lambdas/steps/gate/entrances.ts';
import { checkEntrance } from '../../../lambdas/watch/check-entrance.ts';
import { buildPlanAndFacts, getShop } from '../../core/fixture.ts';
import { withApiEntrance } from '../entrances-fixture.ts';
import { buildStepContext } from '../steps/fixture.ts';
import { type Cell, doesServeUsers, isLikeMissingWriter, listFaults, type Outcome } from './answer-table.ts';
import { countChecks, getStatus, runInWorld, type Shape, type World } from './answer-world.ts';

async function watch(world: World, earlier: readonly EntranceHealth[]): Promise<readonly EntranceHealth[]> {
  const [users, standby] = await runInWorld(world, () =>
    Promise.all(ENTRANCE_PLACES.map((place) => checkEntrance(world.app, place, countChecks(world), Infinity))),
  );
  return updateEntrance(world.app, { users, standby }, earlier, { at: '', isDown: false, isAtHome: true });
}

/** A further entrance never pages. The status names it if it fails, or says that it is not watched. */
function judge(world: World, side: Side, health: readonly EntranceHealth[], isMoveStopped: boolean): Outcome {
  const { shape, [side]: answer } = world;
  const [users, standby] = ENTRANCE_PLACES.map((place) => health.find((one) => one.place === place)?.state);
  if (doesServeUsers(answer))
    return users === 'passes' && standby === 'passes' && !isMoveStopped ? 'right' : 'wrong: a false alarm';
  if (getStatus(answer) === 200) return 'limit: any 200 passes';
  if (shape.failsHalf && getStatus(answer) === 429) return 'limit: a rate limit of a further entrance';
  if (side === 'home' && isMoveStopped) return 'wrong: a rescue is stopped';
  if (side === 'home') return users === 'passes' ? 'wrong: a broken entrance passes' : 'right';
  if (users !== 'passes') return 'wrong: a false alarm';
  if (shape.needsWriter && isLikeMissingWriter(answer) && standby === 'unseen') return 'limit: may need the writer';
  if (standby !== 'fails') return 'wrong: a broken standby is ready';
  return isMoveStopped ? 'right' : 'wrong: users are moved to a broken standby';
}

/** Like `playShape`, but the answers are those of a further entrance, while the main one works. */
export async function playEntrance(shape: Shape): Promise<readonly Cell[]> {
  const verify = {
    ...getShop().verify,
    resolvers: ['127.0.0.1'],
    regionHeader: 'x-region',
    needsWriter: shape.needsWriter,
  };
  const app = withApiEntrance({ ...getShop(), verify });
  const context = buildStepContext('preflight', 100, { app, from: buildPlanAndFacts('healthy', { app }) });
  const healthy: World = { shape, app: listEntranceApps(app)[0] ?? app, home: '200 app', standby: '200 app' };
  const goodDay = await watch(healthy, []);
  const cells: Cell[] = [];
  for (const [side, answer] of listFaults(shape)) {
    const world = { ...healthy, [side]: answer };
    const objections = await runInWorld(world, () => listEntranceObjections(context));
    for (const [when, earlier] of Object.entries({ later: goodDay, 'from the start': [] }))
      cells.push([
        `${side} ${answer}, ${when}`,
        judge(world, side, await watch(world, earlier), objections.length > 0),
      ]);
  }
  return cells;
}
