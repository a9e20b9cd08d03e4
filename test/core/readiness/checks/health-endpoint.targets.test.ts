import { expect, test } from 'vitest';
import { ReadError } from '../../../../core/checks/check.ts';
import { healthEndpointCheck } from '../../../../core/readiness/checks/health-endpoint.ts';
import { getShop } from '../../fixture.ts';
import { HEALTHY_ANSWERS } from '../healthy.ts';
import { runCheckWith } from '../world.ts';

const app = { ...getShop(), verify: { ...getShop().verify, needsWriter: true } };
const ID = 'unhealthy-targets web';
const WARNING = { verdict: 'warn', id: ID };
const UNCHANGED = { verdict: 'pass', skippedIdPrefix: ID };
const SERVICE = {
  status: 'ACTIVE',
  taskDefinition: 'web:1',
  runningCount: 1,
  deployments: [],
  loadBalancers: [
    {
      targetGroupArn: app.services[0]?.standby.targetGroupArn,
      advancedConfiguration: { alternateTargetGroupArn: 'green' },
    },
  ],
};

test.each<[string, string[] | 'denied', string[], object[]]>([
  ['unhealthy targets cause a warning', ['unhealthy'], [], [WARNING]],
  ['unhealthy targets in the other blue/green group cause a warning', [], ['unhealthy'], [WARNING]],
  ['a healthy target in the other blue/green group clears the warning', ['unhealthy'], ['healthy'], []],
  ['a new target changes nothing', ['initial'], [], [UNCHANGED]],
  ['a failed read changes nothing', 'denied', [], [UNCHANGED]],
])('in a warm standby that needs the writer, %s', async (_, blue, green, expected) => {
  const outcomes = await runCheckWith(
    healthEndpointCheck,
    {
      ...HEALTHY_ANSWERS,
      'ecs:DescribeServices': { services: [SERVICE] },
      'elasticloadbalancing:DescribeTargetHealth': ({ action, input }) => {
        const states = JSON.stringify(input).includes('"green"') ? green : blue;
        if (states === 'denied') throw new ReadError('denied', action, 'no permission', 'allow it');
        return { TargetHealthDescriptions: states.map((State) => ({ TargetHealth: { State } })) };
      },
    },
    app,
  );

  expect(outcomes.filter((one) => one.verdict !== 'pass' || one.skippedIdPrefix === ID)).toMatchObject(expected);
});
