import { expect, test } from 'vitest';
import type { ReadinessCheckId } from '../../../../core/base/readiness-ids.ts';
import { registriesCheck } from '../../../../core/readiness/containers/registries.ts';
import { explainStandingHold } from '../../../../core/watch/armed/decide.ts';
import { getShop } from '../../fixture.ts';
import { HEALTHY_ANSWERS } from '../healthy.ts';
import { verdicts } from '../world.ts';

test.each<[string, ReadinessCheckId, readonly string[]]>([
  ['111122223333.dkr.ecr.us-west-2.amazonaws.com/logs:1', 'ttl', ['pass']],
  ['public.ecr.aws/aws-observability/aws-for-fluent-bit:stable', 'ttl', ['warn: outside-ecr logs web']],
  ['nginx', 'home-references', ['warn: outside-ecr logs web']],
  ['nginx', 'images', []],
])('the image %s, with the check %s left out, gives %j', async (image, check, expected) => {
  const task = { taskDefinition: { containerDefinitions: [{ name: 'logs', image }] } };
  const app = {
    ...getShop(),
    services: getShop().services.slice(0, 1),
    readiness: { leaveOut: [{ check, why: 'meant' }] },
  };
  expect(await verdicts(registriesCheck, { ...HEALTHY_ANSWERS, 'ecs:DescribeTaskDefinition': task }, app)).toEqual(
    expected,
  );
});

test('a failed read holds no armed promote if only the checks of registries and file systems need it', () => {
  const app = { ...getShop(), armed: { veto_s: 60, maxLoss_s: 300 } };
  const findHold = (...checks: ReadinessCheckId[]) =>
    explainStandingHold(app, [{ id: 'denied', verdict: 'unknown', what: 'no permission', checks }]);
  expect(findHold('registries', 'file-systems')).toBeUndefined();
  expect(findHold('registries', 'images')).toBeDefined();
});
