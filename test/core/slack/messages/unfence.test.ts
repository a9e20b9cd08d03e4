import { expect, test } from 'vitest';
import { known } from '../../../../core/base/observed.ts';
import { planUnfence } from '../../../../core/plan/unfence.ts';
import { renderApprovalModal } from '../../../../core/slack/messages/confirm.ts';
import { renderPlanModal } from '../../../../core/slack/messages/modals.ts';
import { renderRootMessage } from '../../../../core/slack/messages/root.ts';
import {
  buildTestConfig,
  buildTopology,
  eventAt,
  foldEvents,
  getShop,
  listMembers,
  listRequestEvents,
  observedDatabase,
  timeAt,
} from '../../fixture.ts';

/** People are asked to end the fence of home while the writer is there, or in the standby. */
function asked(writer: 'home' | 'standby', more: readonly ReturnType<typeof eventAt>[] = []) {
  const seen = known(observedDatabase({ members: listMembers(writer) }));
  const planned = planUnfence('shop', getShop(), buildTopology('healthy', { database: seen }));
  if (!planned.ok) throw new Error('it is never refused');
  return foldEvents([...listRequestEvents(planned.value.plan, planned.value.facts), ...more]);
}
const two = {
  ...buildTestConfig(),
  approvals: { ...buildTestConfig().approvals, promote: { ...buildTestConfig().approvals.promote, people: 2 } },
};
const NOW = timeAt(30);

test('the dialogs of a risky unfence warn of two writers and require typing the region', () => {
  const operation = asked('standby');
  for (const view of [renderPlanModal(operation, two, NOW), renderApprovalModal(operation, two, NOW)]) {
    const words = JSON.stringify(view);
    expect(words).toContain('End the fence of shop in us-east-1? This is REAL.');
    expect(words).toContain('TWO REGIONS MAY WRITE: the writer is in us-west-2');
    expect(words).toContain('To confirm, type us-east-1');
    // Nothing moves: no word of a method, of a downtime or of a pre-warm.
    expect(words).not.toMatch(/Method|Downtime|pre-warmed/);
  }
});

test('an unfence needs one approval and shows no warning if home is the only writer', () => {
  const operation = asked('home');
  expect(JSON.stringify(renderPlanModal(operation, two, NOW))).toMatch(/1 approval is needed within/);
  expect(JSON.stringify(renderApprovalModal(operation, two, NOW))).not.toMatch(/To confirm, type|DECIDES ALONE/);
});

test('an unfence’s message warns about two writers before approval and after completion', () => {
  expect(renderRootMessage(asked('standby'), two, NOW).text).toMatch(/^APPROVAL NEEDED: .*TWO REGIONS MAY WRITE/);
  const ended = eventAt(
    { type: 'operation-ended', by: 'step:unfence', data: { outcome: 'succeeded', why: 'Home is not kept quiet' } },
    90,
  );
  const message = renderRootMessage(asked('standby', [ended]), two, timeAt(100));
  expect(message.text).toMatch(/^DONE: .* Do this now: check that only one region takes writes: \/dr status shop\.$/);
  expect(JSON.stringify(message)).not.toMatch(/RTO|Writer:|Standby:/);
});
