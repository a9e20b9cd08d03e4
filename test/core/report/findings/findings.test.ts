import { describe, expect, test } from 'vitest';
import type { NewEvent } from '../../../../core/events/events.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { deriveDrillFindings } from '../../../../core/report/findings/drill-findings.ts';
import {
  FINDING_ACTIONS,
  parseFindingAction,
  renderFindingModal,
  renderFindingsMessage,
} from '../../../../core/report/findings/findings-message.ts';
import { filterOpenFindings, foldFindings } from '../../../../core/report/findings/fold.ts';
import { complaintsOfBlocks, complaintsOfView } from '../../../../simulator/slack/blocks.ts';
import { chainEvents } from '../../fixture.ts';
import { endedPromote, OPERATION_ID, runningPromote, TEAM_CONFIG } from '../../messages-world.ts';

const about = (finding: string) => ({ finding, operation: OPERATION_ID });
const opened = (finding: string, what = 'the alarm came late'): NewEvent => ({
  type: 'finding-opened',
  by: 'muster',
  data: { ...about(finding), what },
});
const taken = (finding: string, owner = 'bo'): NewEvent => ({
  type: 'finding-assigned',
  by: 'ana',
  data: { ...about(finding), owner, due: '2026-12-24' },
});
const closed = (finding: string, how = 'it rings earlier'): NewEvent => ({
  type: 'finding-closed',
  by: 'bo',
  data: { ...about(finding), how },
});
const fold = (...events: readonly NewEvent[]) =>
  foldFindings(
    chainEvents(
      'drill#us-west-2#shop',
      events.map((event, n) => ({ event, at: `2026-12-1${n}T10:00:00Z` })),
    ).map(({ event }) => event),
  );

describe('the findings in the ledger', () => {
  test('a finding reflects its latest owner, due date and resolution', () => {
    expect(fold(opened('a'), opened('b'), taken('a', 'ana'), taken('a'), closed('a'))).toEqual([
      {
        id: 'a',
        operation: OPERATION_ID,
        what: 'the alarm came late',
        openedAt: '2026-12-10T10:00:00Z',
        owner: 'bo',
        due: '2026-12-24',
        closed: { at: '2026-12-14T10:00:00Z', by: 'bo', how: 'it rings earlier' },
      },
      expect.objectContaining({ id: 'b', owner: null, due: null, closed: null }),
    ]);
  });

  test('a closed finding stays closed, and an unknown one is ignored', () => {
    const found = fold(opened('a'), closed('a'), taken('a'), closed('a', 'twice'), opened('a', 'again'), taken('x'));
    expect(found).toEqual([
      expect.objectContaining({ what: 'the alarm came late', owner: null, closed: expect.anything() }),
    ]);
    expect(found[0]?.closed?.how).toBe('it rings earlier');
    expect(filterOpenFindings(found)).toEqual([]);
  });
});

describe('findings of a live drill', () => {
  const drill = (operation: Operation): Operation => ({
    ...operation,
    plan: { ...operation.plan, drill: { isLive: true }, forced: false },
  });
  const shop = TEAM_CONFIG.applications['shop'];
  if (shop === undefined) throw new Error('no shop');
  const app = { ...shop, targets: { rto_minutes: 5, rpo_s: 30 } };
  const ended = endedPromote({}, { rto_s: 372, rpo_s: 8, rpoHow: 'the last lag' });

  test('a live drill that misses its recovery target produces a finding with a stable id', () => {
    const shown = deriveDrillFindings(drill(ended.operation()), app);
    expect(shown).toEqual([
      { finding: `${OPERATION_ID}-1`, operation: OPERATION_ID, what: expect.stringMatching(/6 min 12 s.*5 min/) },
    ]);
    expect(deriveDrillFindings(drill(ended.operation()), app)).toEqual(shown);
  });

  test('a skipped step in a live drill produces a finding', () => {
    const skipped = runningPromote()
      .done('promote-database', 'Bo Larsen: it is there', 'skipped')
      .op('operation-ended', { outcome: 'failed', why: '' });
    expect(deriveDrillFindings(drill(skipped.operation()), shop).map(({ what }) => what)).toEqual([
      'Promote the database: skipped (Bo Larsen: it is there)',
    ]);
  });

  test('an unfinished drill and a real failover produce no drill findings', () => {
    expect(deriveDrillFindings(drill(runningPromote().operation()), app)).toEqual([]);
    expect(deriveDrillFindings(ended.operation(), app)).toEqual([]);
  });
});

describe('findings in Slack', () => {
  const LONG = `${'&<>`*_~ 🚨 <!channel> '.repeat(60)}end`;
  const operation = endedPromote().operation();
  const many = fold(...Array.from({ length: 45 }, (_, n) => opened(`f${n}`, LONG)), closed('f1', LONG));

  test('a message with fifty long findings fits Slack’s limits and counts the omitted ones', () => {
    const message = renderFindingsMessage(operation, many, TEAM_CONFIG);
    expect(complaintsOfBlocks(message.blocks, 'message', '')).toEqual([]);
    expect(message.text).toContain('44');
    expect(JSON.stringify(message.blocks)).toContain('and 24 more');
    expect(JSON.stringify(message)).not.toContain('<!channel>');
  });

  test('each button of a finding opens a dialog within Slack’s limits', () => {
    for (const action of FINDING_ACTIONS) {
      const view = renderFindingModal(
        action,
        operation,
        action === 'add' ? undefined : many[0],
        TEAM_CONFIG,
        '2026-12-18',
      );
      expect(complaintsOfView(view, 'modal'), action).toEqual([]);
      expect([parseFindingAction(view.callback_id), parseFindingAction(`modal:${view.callback_id}`)]).toEqual([
        action,
        action,
      ]);
    }
    expect(parseFindingAction('modal:decline')).toBeUndefined();
  });
});
