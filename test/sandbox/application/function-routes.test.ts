import { expect, test } from 'vitest';
import { AS_CONFIGURED } from '../../../sandbox/world/seed.ts';
import { buildShape } from '../../sim/stories/shape.ts';
import { createBareWorld } from '../world/bare-world.ts';

const HOME = 'us-east-2';
const [READ, WRITE] = ['shop-read-a', 'shop-write-a'];
const ROUTES = ['GET /healthz', 'POST /muster/check-write', 'GET /', `GET /${READ}`, `GET /${WRITE}`];

function createShop() {
  const { world, shop, pass } = createBareWorld(AS_CONFIGURED, () =>
    buildShape(['replica', 'lambda'], ['no-db', 'no-compute']),
  );
  const { clock, random } = world;
  const call = { clock, random, accountId: '111122223333', region: HOME, caller: { name: 'test', region: HOME } };
  const stop = (FunctionName: string): unknown =>
    shop.services.functions.service.operations['PutFunctionConcurrency']?.(
      { FunctionName, ReservedConcurrentExecutions: 0 },
      call,
    );
  return { shop, pass, stop };
}

test.each([
  [[], [200, 200, 200, 200, 200], 0],
  [[READ], [500, 200, 200, 500, 200], 0.5],
  [[WRITE], [200, 500, 500, 200, 500], 0.5],
  [[READ, WRITE], [500, 500, 500, 500, 500], 0],
])('with the functions %j stopped, the routes answer %j', (stopped, statuses, share) => {
  const { shop, stop } = createShop();
  for (const name of stopped) stop(name);

  const answers = ROUTES.map((route) => route.split(' ')).map(([method = '', path = '']) =>
    shop.application.respond(HOME, { method, path }),
  );
  expect(answers.map((answer) => answer?.status)).toEqual(statuses);
  expect(shop.application.faultShare(HOME)).toBe(share);
  // One running function is enough to write to the old database.
  expect(shop.application.write(HOME).served).toBe(stopped.length < 2);
});
