import { expect, test } from 'vitest';
import { getComputeRules } from '../../../core/compute/kinds.ts';
import { unescapeMrkdwn } from '../../../core/wording/block-kit.ts';
import { quoteNotice } from '../../../core/wording/notice.ts';
import { withDriver } from '../../../sandbox/rehearsal/scenarios/count-drivers.ts';
import { getShop, STANDBY } from '../fixture.ts';

test('a notice does not truncate ECS and EKS scaling commands', () => {
  const notices = getShop()
    .services.flatMap((service) => [service, withDriver('eks', service)])
    .flatMap((service) => getComputeRules(service).listScaleCommands('standby', STANDBY, service.active))
    .map((command) => `To add capacity: \`${command}\``);
  expect(notices.map(quoteNotice).map(unescapeMrkdwn)).toEqual(notices);
});

test('a notice escapes Slack mentions inside a command', () => {
  expect(quoteNotice('Run: `aws <!channel>`')).toBe('Run: `aws &lt;!channel&gt;`');
});
