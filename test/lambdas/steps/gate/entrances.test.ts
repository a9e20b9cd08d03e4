import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { listProbedEntrances } from '../../../../core/base/config/entrances.ts';
import { listEntranceObjections } from '../../../../lambdas/steps/gate/entrances.ts';
import { checkEntrancesInDrill } from '../../../../lambdas/steps/health-checks/entrances.ts';
import { buildPlanAndFacts, getShop, HOME } from '../../../core/fixture.ts';
import { withApiEntrance } from '../../entrances-fixture.ts';
import { fakeNetwork, stubNetwork } from '../../web.ts';
import { buildStepContext } from '../fixture.ts';

function answerWith(atHome: number, inStandby: number): void {
  fakeNetwork.resolve = (_, name) => [name.includes(HOME) ? '192.0.2.1' : '192.0.2.2'];
  fakeNetwork.ask = ({ host }) => ({ status: host === '192.0.2.1' ? atHome : inStandby });
}

beforeEach(stubNetwork);
afterEach(() => vi.restoreAllMocks());

test.each([
  ['passes', 'healthy', 200, 200, false, 0],
  ['fails', 'healthy', 200, 503, false, 1],
  ['needs the writer', 'healthy', 200, 503, true, 0],
  ['is closed in both regions', 'healthy', 403, 403, false, 0],
  ['is closed only in the standby', 'healthy', 200, 403, true, 1],
  ['redirects in both regions', 'healthy', 302, 302, false, 0],
  ['fails while home is lost', 'lost', 200, 503, false, 0],
] as const)('judges an entrance before a move that %s', async (_, verdict, atHome, inStandby, needsWriter, count) => {
  answerWith(atHome, inStandby);
  const app = withApiEntrance({ ...getShop(), verify: { ...getShop().verify, needsWriter } });
  const context = buildStepContext('preflight', 100, { app, from: buildPlanAndFacts(verdict, { app }) });
  expect(await listEntranceObjections(context)).toHaveLength(count);
});

test.each([
  [200, true, 'pass'],
  [503, undefined, 'fail'],
  [503, true, 'not-measured'],
  [302, true, 'fail'],
  [404, true, 'fail'],
  [403, true, 'fail'],
])(
  'a drill probes a further entrance in the standby: HTTP %i with `needsWriter: %s`',
  async (status, needsWriter, result) => {
    answerWith(200, status);
    const app = withApiEntrance({ ...getShop(), verify: { ...getShop().verify, needsWriter } });
    expect(await checkEntrancesInDrill(app)).toMatchObject([{ result }]);
  },
);

test('`needsWriter` does not excuse an entrance that passes some of a drill’s probes', async () => {
  answerWith(200, 503);
  fakeNetwork.ask = vi.fn(fakeNetwork.ask).mockReturnValueOnce({ status: 200 });
  const app = withApiEntrance({ ...getShop(), verify: { ...getShop().verify, needsWriter: true } });
  expect(await checkEntrancesInDrill(app)).toMatchObject([{ result: 'fail' }]);
});

test.each([
  ['nginx', 'warn'],
  ['awselb/2.0', 'fail'],
])('with `needsWriter` and a smoke test of the entrance, a 503 from %s is judged as %s', async (server, result) => {
  answerWith(200, 503);
  fakeNetwork.ask = () => ({ status: 503, headers: { server } });
  const app = withApiEntrance({ ...getShop(), verify: { ...getShop().verify, needsWriter: true } });
  const smokeTests = listProbedEntrances(app).map(({ verify }) => ({
    kind: 'http' as const,
    name: 'list',
    url: new URL('/items', verify.healthUrl).href,
    status: 200,
    within_ms: 1_000,
  }));
  expect(await checkEntrancesInDrill({ ...app, drill: { smokeTests, tables: [], buckets: [] } })).toMatchObject([
    { result },
  ]);
});
