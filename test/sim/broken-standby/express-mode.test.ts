import type { Service } from '@aws-sdk/client-ecs';
import { expect, test } from 'vitest';
import { hasPassed, listNotChecked } from '../../../core/checks/check.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { STANDBY } from '../../sandbox/world/bare-world.ts';
import { type Account, checkAccount } from './account.ts';

/** Makes each service name its task definition only in the list `place`, after an older one. */
function nameOnlyIn(place: string, { ecs: { service } }: Account, status = 'PRIMARY'): void {
  const describe = service.operations['DescribeServices'] as (...all: unknown[]) => { services: Service[] };
  const reshape = ({ taskDefinition, ...rest }: Service) => ({
    ...rest,
    deployments: [],
    [place]: [
      { status: 'ACTIVE', taskDefinition: 'older:1' },
      { status, taskDefinition },
    ],
  });
  Object.assign(service.operations, {
    DescribeServices: (...all: unknown[]) => ({ services: describe(...all).services.map(reshape) }),
  });
}

const { run } = getReadinessCheck('images');
const loseImage = ({ setContainer }: Account): unknown =>
  setContainer({ image: `111122223333.dkr.ecr.${STANDBY}.amazonaws.com/gone:1` });

test.each(['deployments', 'taskSets'])('the image is checked if only %s name the task definition', async (place) => {
  expect(hasPassed(await checkAccount((account) => nameOnlyIn(place, account), run))).toBe(true);
  const outcomes = await checkAccount((account) => [loseImage(account), nameOnlyIn(place, account)], run);
  expect(outcomes).toContainEqual(expect.objectContaining({ verdict: 'fail', what: expect.stringContaining('gone') }));
});

test('a service without a primary task set is not checked', async () => {
  const outcomes = await checkAccount(
    (account) => nameOnlyIn('taskSets', account, 'ACTIVE'),
    getReadinessCheck('home-references').run,
  );
  expect(listNotChecked(outcomes).join()).toContain('which has no primary deployment or task set');
});
