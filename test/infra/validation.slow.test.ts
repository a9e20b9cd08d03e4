import { expect, test } from 'vitest';
import { loadConfigOrExample } from '../../cli/artifacts.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { changeShop } from '../../sandbox/rehearsal/scenarios/aws.ts';
import { withIsolation } from '../../sandbox/rehearsal/scenarios/isolation.ts';
import { buildEveryKind } from '../../scripts/every-kind.ts';
import { withOptionalParts } from './optional-parts.ts';
import { synthesize } from './template.ts';

const example = await loadConfigOrExample();
const MODES = ['observe', 'drill', 'move'] as const;

const withAlarms = (config: Config): Config => ({
  ...changeShop(config, (shop) => ({ ...shop, alarms: ['shop-canary'] })),
  deployment: { ...config.deployment, alarmEmail: 'dr@example.com', protected: false },
  paging: { topicArn: 'arn:aws:sns:us-west-2:111122223333:on-call' },
});

/** privilege.slow.test.ts also validates the configuration of every scenario. */
test.each<[string, Config]>([
  ['the example', example],
  ['the optional parts', withAlarms(withIsolation('shop')(withOptionalParts(example)))],
  ['every kind', buildEveryKind(() => ({}))],
  ['every kind in mode observe', buildEveryKind(() => ({ mode: 'observe' }))],
  ['mixed modes', buildEveryKind((number) => ({ mode: MODES[number % MODES.length] ?? 'move', mayDelete: false }))],
  ['a resource prefix', buildEveryKind(() => ({}), { resourcePrefix: 'billing-' })],
])('CDK’s rules and cdk-nag accept the stacks of %s', async (_, config) => {
  await expect(synthesize(config, { isValidated: true })).resolves.toHaveProperty('muster');
});
