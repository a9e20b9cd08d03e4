import { expect, test, vi } from 'vitest';
import type { Dependencies } from '../../../../lambdas/ledger/dependencies.ts';
import { isServingFromStandby } from '../../../../lambdas/steps/preflight/observe-wave.ts';
import { getShop } from '../../../core/fixture.ts';
import { buildPlacement, HOME, STANDBY } from '../../../core/placements.ts';

const { send, readRecord, observe } = vi.hoisted(() => ({ send: vi.fn(), readRecord: vi.fn(), observe: vi.fn() }));
vi.mock('../../../../lambdas/aws/web.ts', () => ({
  resolveFirstAddress: async () => '192.0.2.1',
  sendHttpsRequest: send,
}));
vi.mock('../../../../lambdas/evidence/placement-history.ts', () => ({ readCurrentPlacement: readRecord }));
vi.mock('../../../../lambdas/plan/observe-placement.ts', () => ({ observePlacement: observe }));

const deps = { config: { applications: { shop: getShop() } } } as unknown as Dependencies;

test.each([
  { region: STANDBY, writeStatus: 200, isWatched: true, isServing: true },
  { region: STANDBY, writeStatus: 200, isWatched: false, isServing: true },
  { region: STANDBY, writeStatus: 500, isWatched: true, isServing: false },
  { region: HOME, writeStatus: 200, isWatched: true, isServing: false },
])(
  'an application counts as moved only when a test write succeeds in its standby: %j',
  async ({ region, writeStatus, isWatched, isServing }) => {
    const placement = buildPlacement({ dns: [region], writer: region });
    readRecord.mockResolvedValue(isWatched ? { placement } : undefined);
    observe.mockResolvedValue(isWatched ? undefined : placement);
    send.mockImplementation(async (method) => ({ status: method === 'POST' ? writeStatus : 200 }));
    expect(await isServingFromStandby(deps, 'shop')).toBe(isServing);
  },
);
