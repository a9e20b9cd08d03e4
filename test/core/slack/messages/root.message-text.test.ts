import { expect, test } from 'vitest';
import { renderClosedPauseReply } from '../../../../core/slack/messages/pause-reply.ts';
import { formatPlainSummary, renderRootMessage } from '../../../../core/slack/messages/root.ts';
import { context, header, section } from '../../../../core/wording/block-kit.ts';
import { toMessage } from '../../../../core/wording/message.ts';
import { endedPromote, TEAM_CONFIG } from '../../messages-world.ts';

const streams = endedPromote({}, { noStandbySince: '2026-11-20T23:19:00.000Z' });

test('a message’s plain text drops markup and keeps names and commands intact', () => {
  const { text } = toMessage([
    header('DONE · shop'),
    section(':warning: *Keep* `muster-rescue-*`\nAllow s3:Get* now.'),
    section('```aws s3 ls```'),
    context('updated 03:00'),
  ]);
  expect(text).toBe('DONE: shop. Keep muster-rescue-*. Allow s3:Get* now. \n```aws s3 ls```');
});

test('the DONE message is brief in Slack and lists every follow-up in the terminal', () => {
  expect(renderRootMessage(streams.operation(), TEAM_CONFIG, streams.now).text).toBe(
    'DONE: REAL promote of shop to us-west-2. <@U0ANA> <@U0BO> shop serves users from us-west-2. Downtime: at least 6 min 12 s. Writes lost: unknown, not measured. By 2026-11-21 23:15:33 UTC: to list lost rows, restore a temporary database copy. Production stays untouched. See Details. Until the failback: there is no standby. Do not use us-east-1, and do not apply your infrastructure code. Muster knows of nothing else.',
  );
  expect(formatPlainSummary(streams.operation(), TEAM_CONFIG, streams.now)).toMatch(
    /1\. Do not use us-east-1 yet\..*muster-rescue-\*.*\d\. There is no standby now\. .*\/dr failback shop/,
  );
});

test('the message for a closed pause says that it is closed', () => {
  const reply = renderClosedPauseReply(
    streams.operation(),
    { step: 'verify', at: streams.now },
    TEAM_CONFIG,
    streams.now,
  );
  expect(reply?.text).toMatch(/^CLOSED: .* The question of .*\.$/);
});
