import { expect, test } from 'vitest';
import { type ReadAws, ReadError } from '../../../../core/checks/check.ts';
import { ownStepsCheck } from '../../../../core/readiness/checks/own-steps.ts';
import { buildTestConfig, getShop, HOME, STANDBY } from '../../fixture.ts';
import { NOW } from '../world.ts';

const app = getShop(
  buildTestConfig(({ applications }) => {
    applications.shop['steps'] = {
      capacity: { title: 'Pods', function: 'pods' },
      ready: { title: 'Bank', ask: 'Is it open?' },
      served: { title: 'Status', function: 'status', on: ['promote'] },
    };
  }),
);

test.each([
  ['exists', {}, { verdict: 'pass' }],
  [
    'is missing',
    new ReadError('absent', '', '', ''),
    { verdict: 'fail', what: expect.stringMatching(/pods .* not exist in us-east-1/) },
  ],
  ['is switched off', { ReservedConcurrentExecutions: 0 }, { verdict: 'fail', id: `throttled capacity ${HOME}` }],
  ['cannot be read', new ReadError('denied', '', '', ''), { verdict: 'unknown' }],
])('readiness evaluates a custom step whose Lambda function %s in the home region', async (_, atHome, outcome) => {
  const asked: string[] = [];
  const read = (async ({ region, input }) => {
    asked.push(`${input['FunctionName']} ${region}`);
    if (region === HOME && atHome instanceof Error) throw atHome;
    return region === HOME ? atHome : {};
  }) as ReadAws;
  const outcomes = await ownStepsCheck.run({ appName: 'shop', app, fleet: { shop: app }, read, now: NOW });
  expect(asked).toEqual([`pods ${STANDBY}`, `pods ${HOME}`, `status ${STANDBY}`]);
  expect(outcomes).toMatchObject([{ verdict: 'pass' }, outcome, { verdict: 'pass' }]);
});
