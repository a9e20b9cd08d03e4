import { expect, test } from 'vitest';
import type { StepId } from '../../../../core/base/step-rules.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { renderDetailsModal } from '../../../../core/report/details/details-modal.ts';
import { parseCommand } from '../../../../core/slack/commands.ts';
import { formatHelp } from '../../../../core/slack/help.ts';
import { listStepLinks } from '../../../../core/slack/messages/console-links.ts';
import { renderRootMessage } from '../../../../core/slack/messages/root.ts';
import { complaintsOfView } from '../../../../simulator/slack/blocks.ts';
import { renderAsText } from '../../messages-text.ts';
import { endedPromote, NONCE, runningPromote, TEAM_CONFIG } from '../../messages-world.ts';

const renderDetails = (operation: Operation, isOutdated = false) =>
  renderDetailsModal({
    operation,
    ended: operation.ended ?? expect.unreachable(),
    config: TEAM_CONFIG,
    messageUrl: undefined,
    isOutdated,
  });

test('the Details dialog lists each follow-up with its commands and links to both regions’ resources', () => {
  const view = renderDetails(endedPromote({}, { noStandbySince: '2026-11-20T23:19:00.000Z' }).operation());
  const words = renderAsText(view);
  expect(complaintsOfView(JSON.parse(JSON.stringify(view)), 'modal')).toEqual([]);
  expect(words).toMatch(/1\. \*Do not use us-east-1.*aws ecs update-service --region us-east-1.*There is no standby/s);
  for (const region of ['us-east-1', 'us-west-2'])
    expect(words).toContain(
      `• ${region}: <https://${region}.console.aws.amazon.com/rds/home?region=${region}#database:`,
    );
  expect(
    words + JSON.stringify(renderRootMessage(endedPromote().operation(), TEAM_CONFIG, endedPromote().now)),
  ).not.toContain('docs/');
});

test('the Details dialog omits its commands once the application has moved again', () => {
  expect(renderAsText(renderDetails(endedPromote().operation(), true))).not.toMatch(/aws ecs|Do not use/);
});

test('to-do items that do not fit in the message appear in full in the Details dialog', () => {
  const toDo = Array.from({ length: 6 }, (_, index) => `start the worker number ${index}. It is still disabled`);
  const streams = endedPromote({}, { toDo });
  const words = renderAsText(renderRootMessage(streams.operation(), TEAM_CONFIG, streams.now));
  expect(words).toMatch(/\*Do this now\*\n1\. Start the worker number 0\.\n.*5\. Read 2 more in Details\./s);
  expect(words).not.toContain('Muster knows of nothing else');
  expect(renderAsText(renderDetails(streams.operation()))).toContain(
    'Start the worker number 5. It is still disabled.',
  );
});

test.each<[StepId, string, RegExp]>([
  ['promote-database', 'it is stuck', /^https:\/\/us-west-2\.console\S+\/rds\/home\?region=us-west-2#database:id=/],
  ['scale-out', 'no task of web runs', /\/ecs\/v2\/clusters\/[\w-]+\/services\/web\/health\?region=us-west-2$/],
  ['switch-traffic', 'Route 53 refuses', /\/route53\/v2\/hostedzones\?region=us-west-2#ListRecordSets\/Z/],
])('a paused %s step links first to the affected AWS resource', (step, why, url) => {
  const operation = runningPromote()
    .start(step)
    .op('step-paused', { step, why, deadline: '2027', nonce: NONCE })
    .operation();
  expect(listStepLinks(operation, operation.steps.get(step) ?? expect.unreachable())[0]?.url).toMatch(url);
});

test('command parsing and help cover `drill`, a bare `report` and application groups', () => {
  const parse = (text: string) => parseCommand(text, ['shop', 'blog']);
  expect(parse('rehearse')).toMatchObject({ failure: { sentence: expect.stringContaining('`/dr drill`') } });
  expect(parse('report')).toMatchObject({ ok: true });
  expect(formatHelp('drill')).toContain('`/dr drill shop live quarterly practice`');
  expect(formatHelp(undefined, 'shop', 'all')).toContain('`/dr promote all`');
});

test('the Details dialog says that the downtime leaves out open connections', () => {
  expect(renderAsText(renderDetails(endedPromote().operation()))).toMatch(
    /measured with new connections.*stayed in us-east-1/,
  );
});
