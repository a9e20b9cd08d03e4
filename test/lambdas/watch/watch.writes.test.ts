import { expect, test } from 'vitest';
import { readWatchFindings } from '../../../lambdas/evidence/watch-findings.ts';
import { getShop } from '../../core/fixture.ts';
import { fakeNetwork } from '../web.ts';
import { CONFIG, ledger, useWatchedShop, watched } from './watched-shop.ts';

useWatchedShop();

const countWrites = (): number => fakeNetwork.sent.filter(({ method }) => method === 'POST').length;

test.each([
  [{}, 1],
  [{ watch: false }, 0],
  [{ mode: 'observe' }, 0],
] as const)('with %j, a quiet run sends %i test writes', async (change, count) => {
  await watched({}, undefined, { ...CONFIG, applications: { shop: { ...getShop(), ...change } } });
  expect(countWrites()).toBe(count);
});

test('a write that passes by chance does not clear the warning of an open alert', async () => {
  fakeNetwork.ask = ({ method }) => ({ status: method === 'POST' ? 500 : 200 });
  await watched();
  fakeNetwork.ask = () => ({ status: 200 });
  const readPlacements = () => ledger.streams.get(ledger.placement('shop')) ?? [];
  const count = readPlacements().length;
  await watched({}, () => readPlacements().length > count);
  const { findings, watched: newest } = await readWatchFindings(ledger, 'shop', getShop());
  expect([newest?.placement.writeWarning, findings.writeWarning]).toEqual([undefined, 'HTTP 500']);
});
