import { describe, expect, test } from 'vitest';
import { servicesOf } from '../../../../sandbox/world/accounts.ts';
import { createBareWorld, HOME, STANDBY } from '../../../../test/sandbox/world/bare-world.ts';
import CONSTRAINTS from '../../wire/constraints.json' with { type: 'json' };
import type { Rule, Structures } from '../../wire/constraints.ts';
import { modelOf, type ServiceModel } from '../../wire/model.ts';

const { world, play } = createBareWorld();
const services = [...servicesOf(world.accounts.own), world.stepFunctions.service];
const listed = CONSTRAINTS as unknown as Readonly<Record<string, Structures>>;

describe('constraints.json (npm run constraints)', () => {
  test('constraints.json covers every simulated operation', () => {
    const missing = services.flatMap((service) => {
      const { operations } = modelOf(service);
      const inputs = Object.keys(service.operations).flatMap((name) => operations.get(name)?.input ?? []);
      return inputs
        .filter((input) => !input.isUnitSchema())
        .map((input) => input.getName() ?? '')
        .filter((name) => listed[service.id]?.[name] === undefined);
    });
    expect(missing).toEqual([]);
  });

  test('constraints.json names only structures, members and enums that the SDK has', () => {
    const unknown = services.flatMap((service) => {
      const model = modelOf(service);
      return Object.entries(listed[service.id] ?? {}).flatMap(([structure, rules]) =>
        Object.entries(rules).flatMap(([member, rule]) => unknownIn(model, structure, member, rule)),
      );
    });
    expect(unknown).toEqual([]);
  });
});

function unknownIn({ id, schemas }: ServiceModel, structure: string, member: string, rule: Rule): string[] {
  const schema = schemas[`${structure}$`] as readonly unknown[] | undefined;
  const members = (schema?.[4] ?? []) as readonly string[];
  const named = [rule, rule.item, rule.key].flatMap((one) => (typeof one?.enum === 'string' ? [one.enum] : []));
  const isThere = members.includes(member) && named.every((name) => typeof schemas[name] === 'object');
  return isThere ? [] : [`${id} ${structure}.${member}`];
}

/** Code and message as AWS has them; the sources are beside the codes in simulator/aws/wire/validate.ts. */
test.each([
  [
    'sfn',
    'StartExecution',
    { stateMachineArn: 'a', name: 'x'.repeat(81) },
    'ValidationException',
    "at 'name' failed to satisfy constraint: Member must have length less than or equal to 80",
  ],
  [
    'cloudwatch-logs',
    'GetLogEvents',
    { logGroupName: 'a b', logStreamName: 'a' },
    'InvalidParameterException',
    "Value 'a b' at 'logGroupName' failed to satisfy constraint: Member must satisfy regular expression pattern:",
  ],
  [
    'route-53',
    'UpdateHealthCheck',
    { HealthCheckId: 'a', Port: 70_000 },
    'InvalidInput',
    "Value '70000' at 'port' failed to satisfy constraint: Member must have value less than or equal to 65535",
  ],
  [
    'application-auto-scaling',
    'DescribeScalableTargets',
    { ServiceNamespace: 'ecs', ResourceIds: ['a', ''] },
    'ValidationException',
    "at 'resourceIds' failed to satisfy constraint: Member must satisfy constraint: [Member must have length greater",
  ],
  [
    'application-auto-scaling',
    'DescribeScalableTargets',
    { ServiceNamespace: 'ECS' },
    'ValidationException',
    "Value 'ECS' at 'serviceNamespace' failed to satisfy constraint: Member must satisfy enum value set: [",
  ],
  [
    'ecs',
    'UpdateService',
    { service: 'web', desiredCount: 1.5 },
    'InvalidParameterException',
    "Value '1.5' at 'desiredCount' failed to satisfy constraint",
  ],
])('%s:%s %j is refused with %s', async (service, action, input, code, message) => {
  const region = service === 'route-53' ? HOME : STANDBY;
  const call = world.endpoint.invoke(region, service, action, input, { name: 'person:ana', region: undefined });
  await expect(play(call)).rejects.toMatchObject({ code, message: expect.stringContaining(message) });
});
