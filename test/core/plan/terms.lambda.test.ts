import { expect, test } from 'vitest';
import { toCanonicalJson } from '../../../core/base/canonical.ts';
import { EVENT_VERSION } from '../../../core/events/events.ts';
import { parseStoredEvent } from '../../../core/ledger/stored.ts';
import { areSameTerms, createTerms, getApprovedApp, hashTerms, type Terms } from '../../../core/plan/terms.ts';
import { buildShape } from '../../sim/stories/shape.ts';
import { getShop } from '../fixture.ts';

const config = buildShape(['no-db', 'lambda']);
const functions = getShop(config).services;
const tasks = getShop(buildShape(['no-db', 'ecs'])).services.map((service) => ({ ...service, name: 'tasks' }));
const services = [...functions, ...tasks];
const terms = createTerms({ ...config, applications: { shop: { ...getShop(config), services } } }, 'promote', 'shop');

/** The same terms as 0.13.0 and 0.14.0 stored them. */
const oldTerms = {
  ...terms,
  app: { ...terms.app, services: tasks },
  lambdaServices: functions,
  serviceOrder: services.map(({ name }) => name),
};

function readStored(stored: object): Terms {
  const event = parseStoredEvent(
    toCanonicalJson({ v: EVENT_VERSION, type: 'operation-drafted', data: { terms: stored } }),
  );
  return event.type === 'operation-drafted' ? event.data.terms : expect.unreachable();
}

test('the terms keep all services in `app`', () => {
  expect(terms.app?.services).toEqual(services);
  expect(terms).not.toHaveProperty('lambdaServices');
});

test('a request that was stored with its functions apart gives its services in their order', () => {
  expect(getApprovedApp({ request: { terms: readStored(oldTerms) } })?.services).toEqual(services);
});

test('such a request keeps the hash that its plan carries, so that its operation can go on', () => {
  expect(hashTerms(readStored(oldTerms), (text) => text)).toBe(toCanonicalJson(oldTerms));
});

test('such a draft has the terms of today, unless a service differs', () => {
  expect(areSameTerms(readStored(oldTerms), terms)).toBe(true);
  expect(areSameTerms(readStored({ ...oldTerms, lambdaServices: [] }), terms)).toBe(false);
});
