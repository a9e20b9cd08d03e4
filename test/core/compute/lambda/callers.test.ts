import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { SIDES } from '../../../../core/base/side.ts';
import { checkAsyncEvents } from '../../../../core/compute/lambda/callers.ts';
import { listServicesOfKind } from '../../../../core/compute/rules.ts';
import { buildShape } from '../../../sim/stories/shape.ts';
import { fakeAnswers, NOW } from '../../readiness/world.ts';

/** The daily events of a region's two functions, newest first. */
type Events = readonly (readonly number[])[];
const PING = [288, 289, 287, 288];

test.each<[string, Events, Events, readonly string[]]>([
  ['a ping in both regions', [PING], [[288, 288, 288, 288]], []],
  ['a ping that home has missed during an outage', [[288, 100, 288, 288]], [PING], []],
  ['a ping that the standby got days later', [PING], [[288, 40]], []],
  ['a ping that only home has', [PING], [], ['shop-read-a']],
  ['a few events beside a ping', [[288, 293, 288, 288]], [PING], ['shop-read-a']],
  ['events of a function beside one with a ping', [PING, [3]], [PING], ['shop-write-a']],
  ['one event in each region', [[1]], [[1]], ['shop-read-a', 'shop-read-b']],
  ['events that have followed a move', [[50, 20]], [[30, 60]], ['shop-read-a', 'shop-read-b']],
])('asynchronous events: %s', async (_, home, standby, names) => {
  const app = buildShape(['no-db', 'table', 'lambda']).applications['shop'] as ApplicationConfig;
  const read = fakeAnswers({
    'cloudwatch:GetMetricData': ({ region }) => ({
      MetricDataResults: (region === app.home ? home : standby).map((Values, index) => ({ Id: `f${index}`, Values })),
    }),
  });
  const context = { appName: 'shop', app, fleet: {}, read, now: NOW };
  const pending = listServicesOfKind(app, 'lambda').flatMap((service) =>
    SIDES.map((side) => checkAsyncEvents(context, service, side)),
  );
  const outcomes = (await Promise.all(pending)).flat();
  expect(outcomes.map((one) => one.verdict === 'fail' && one.what.split(' ')[0])).toEqual(names);
});
