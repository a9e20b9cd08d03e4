import { expect, test, vi } from 'vitest';
import { planOperation } from '../../../../lambdas/flows/draft.ts';
import { loadOperation } from '../../../../lambdas/ledger/ledger.ts';
import { showRefusal } from '../../../../lambdas/slack/commands/respond.ts';
import { showPlan } from '../../../../lambdas/slack/commands/show-plan.ts';
import { buildPlanAndFacts, buildTestConfig, foldEvents, listRequestEvents } from '../../../core/fixture.ts';

vi.mock('../../../../lambdas/flows/draft.ts', () => ({ planOperation: vi.fn(), recordDraft: vi.fn() }));
vi.mock('../../../../lambdas/ledger/ledger.ts', () => ({ loadOperation: vi.fn() }));
vi.mock('../../../../lambdas/slack/commands/respond.ts', () => ({ showRefusal: vi.fn(), respondPrivately: vi.fn() }));

test.each([
  ['promote shop', 'promote', {}],
  ['drill shop live', 'promote', { drill: { isLive: true } }],
  ['take-out shop us-west-2', 'take-out', { rotation: { isOut: true, region: 'us-west-2' } }],
] as const)('if the dialog of /dr %s does not open, the advice names the same command', async (typed, kind, fields) => {
  const plan = { ...buildPlanAndFacts('healthy').plan, kind, ...fields };
  vi.mocked(planOperation).mockResolvedValue({ ok: true, value: { draft: { choices: [{ plan }] } } } as never);
  const context = { ledger: { op: String, read: async () => [] } };
  const request = { person: { id: 'ana' }, payload: { triggerId: '1' }, inbound: { signed: { timestamp: '1' } } };
  await showPlan(context as never, { name: typed.split(' ')[0], application: 'shop' } as never, request as never, kind);
  expect(vi.mocked(showRefusal).mock.lastCall?.[2].next).toContain(`\`npx --no-install muster ${typed}\``);
});

test.each([
  ['ana', 1],
  ['bo', 0],
])('if Ana’s draft takes the id while Muster plans for %s, it shows %i dialogs', async (id, count) => {
  const { plan, facts } = buildPlanAndFacts('healthy');
  const value = { draft: { choices: [{ plan }] }, recheck: async () => undefined };
  vi.mocked(planOperation).mockResolvedValue({ ok: true, value } as never);
  vi.mocked(loadOperation).mockResolvedValue(foldEvents(listRequestEvents(plan, facts).slice(0, 1)));
  const slack = { updateView: vi.fn(async () => ({ ok: true })) };
  const context = {
    config: buildTestConfig(),
    slack,
    ledger: { op: String, lock: String, read: async () => [], readNewest: async () => [] },
  };
  const request = {
    person: { id },
    viewId: 'V1',
    payload: { triggerId: '1' },
    inbound: { signed: { timestamp: '1' } },
  };
  await showPlan(context as never, { name: 'promote', application: 'shop' } as never, request as never);
  expect(slack.updateView).toHaveBeenCalledTimes(count);
});
