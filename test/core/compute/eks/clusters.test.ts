import { expect, test } from 'vitest';
import { getEksVariables, listEksClusters, pickClusterConfig } from '../../../../core/compute/eks/clusters.ts';
import { withDriver } from '../../../../sandbox/rehearsal/scenarios/count-drivers.ts';
import { buildTestConfig, getShop } from '../../fixture.ts';

test('an EKS driver’s configuration includes only its own cluster’s Deployments', () => {
  const services = getShop().services.map((service) => (service.name === 'web' ? withDriver('eks', service) : service));
  const pay = { ...getShop(), services, account: { id: '444455556666', externalId: 'a-long-made-up-text' } };
  const whole = { ...buildTestConfig(), applications: { pay, shop: { ...getShop(), services } } };
  const [cluster = expect.unreachable()] = listEksClusters(whole);
  const picked = pickClusterConfig(whole, cluster);
  expect(picked).toEqual({
    applications: {
      pay: { home: pay.home, standby: pay.standby, account: { id: '444455556666' }, services: [services[0]] },
    },
  });
  expect(getEksVariables(listEksClusters(picked)[0] ?? expect.unreachable(), 'set')).toEqual(
    getEksVariables(cluster, 'set'),
  );
});
