import { afterEach, expect, test, vi } from 'vitest';
import { toEvents } from '../../../core/events/events.ts';
import { didStandbyFailLastCheck } from '../../../core/evidence/watch-findings.ts';
import { watchStandby } from '../../../lambdas/watch/watch-standby.ts';
import { getShop, timeAt } from '../../core/fixture.ts';
import { buildPlacement } from '../../core/placements.ts';
import { createMemoryLedger } from '../memory-ledger.ts';

vi.mock('../../../lambdas/plan/observe-placement.ts', () => ({
  observePlacement: async () => buildPlacement({ standby: 'ok' }),
}));
afterEach(() => vi.useRealTimers());

test('a passing check lifts the hold that another execution environment has recorded meanwhile', async () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  const ledger = createMemoryLedger({ now: () => timeAt(0) });
  const stream = ledger.watch('shop/standby');
  const watchAt = (minute: number) => {
    vi.setSystemTime(timeAt(minute * 60));
    const recorded = { placement: buildPlacement({ standby: 'ok' }) };
    return watchStandby({ app: getShop(), ledger, name: 'shop' } as never, recorded as never, {} as never);
  };

  for (const minute of [0, 1, 2]) await watchAt(minute);
  ledger.put(stream, { type: 'standby-told', by: 'muster', data: { channel: 'C1', ts: '1.1', isOver: false } });
  await watchAt(9);
  expect(didStandbyFailLastCheck(toEvents(await ledger.readNewest(stream, 1)))).toBe(false);
});
