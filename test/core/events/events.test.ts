import { describe, expect, test } from 'vitest';
import type { Act } from '../../../core/aws/acts.ts';
import { toCanonicalJson } from '../../../core/base/canonical.ts';
import type { LedgerRecord } from '../../../core/events/events.ts';
import { serializeEvent } from '../../../core/ledger/chain.ts';
import { findChainFault } from '../../../core/ledger/stored.ts';
import { foldOperation } from '../../../core/operation/operation.ts';
import { FAILOVER, PUT_FLAG } from '../acts.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  castVote,
  chainEvents,
  eventAt,
  foldEvents,
  listRequestEvents,
  OPERATION_ID,
  timeAt,
} from '../fixture.ts';

const { plan, facts } = buildPlanAndFacts();
const records = chainEvents(`op#us-west-2#${OPERATION_ID}`, listRequestEvents(plan, facts));
const replaced = (index: number, change: (record: LedgerRecord) => LedgerRecord): LedgerRecord[] =>
  records.map((record, at) => (at === index ? change(record) : record));

describe('the ledger’s hash chain', () => {
  test('an unaltered hash chain passes verification', () => {
    expect(findChainFault(records)).toBeUndefined();
    expect(records.map(({ event }) => event.seq)).toEqual([1, 2, 3]);
    expect(findChainFault([])).toBeUndefined();
  });
  test('chain verification detects a removed event', () => {
    expect(findChainFault(records.slice(1))).toMatchObject({ seq: 1, fault: 'missing' });
    expect(findChainFault([...records.slice(0, 1), ...records.slice(2)])).toMatchObject({ seq: 2, fault: 'missing' });
  });
  test('chain verification detects an event that was changed after signing', () => {
    const changed = replaced(1, (r) => ({ ...r, event: { ...r.event, by: 'mallory' } }));
    expect(findChainFault(changed)).toMatchObject({ seq: 2, fault: 'not-as-signed' });
  });
  test('chain verification detects an event that was replaced by another signed event', () => {
    const swapped = replaced(1, (r) => {
      const event = { ...r.event, by: 'mallory' };
      return { event, body: serializeEvent(event), mac: 'another' };
    });
    expect(findChainFault(swapped)).toMatchObject({ seq: 3, fault: 'not-chained' });
  });
  test('chain verification detects two swapped events', () => {
    const [a, b, c] = records;
    expect(findChainFault([a, c, b].filter((r) => r !== undefined))).toMatchObject({ seq: 2, fault: 'missing' });
  });
});

test('canonical JSON ignores the order of keys and omits undefined values', () => {
  expect(toCanonicalJson({ b: 1, a: [{ d: null, c: undefined }] })).toBe('{"a":[{"d":null}],"b":1}');
  expect(toCanonicalJson({ a: 'ü"\n' })).toBe(JSON.stringify({ a: 'ü"\n' }));
  expect(toCanonicalJson([undefined, 1])).toBe('[null,1]');
});

describe('folding ledger events into an operation', () => {
  const acting = (act: Act, noReturn = false) =>
    ({
      type: 'step-acting',
      by: 'step:promote-database',
      data: { step: 'promote-database', act, noReturn },
    }) as const;

  test('an event stream that does not begin with a draft yields no operation', () => {
    const events = chainEvents(`op#us-west-2#${OPERATION_ID}`, listRequestEvents(plan, facts)).map(
      ({ event }) => event,
    );
    expect(foldOperation(OPERATION_ID, events, [], [])?.application).toBe('shop');
    expect(foldOperation(OPERATION_ID, events.slice(1), [], [])).toBeUndefined();
  });
  test('the first irreversible call marks the point of no return', () => {
    const operation = approvedOperation([eventAt(acting(PUT_FLAG), 70), eventAt(acting(FAILOVER, true), 80)]);
    expect(operation.noReturn).toEqual({ how: 'called', act: FAILOVER, at: timeAt(80) });
  });
  test('the point of no return is withdrawn if AWS definitely refused the call', () => {
    const refused = { step: 'promote-database', act: FAILOVER, error: 'no' } as const;
    const operation = approvedOperation([
      eventAt(acting(FAILOVER, true), 80),
      eventAt({ type: 'step-refused', by: 'step:promote-database', data: refused }, 81),
    ]);
    expect(operation.noReturn).toBeUndefined();
    expect(operation.steps.get('promote-database')?.acts).toEqual([]);
  });
  test('ignores a vote for a different plan', () => {
    const other = { ...plan, maxLoss_s: 1 };
    const operation = foldEvents(listRequestEvents(plan, facts), [castVote('bo', 'approve', 20, other)]);
    expect(operation.rounds[0]?.votes).toEqual([]);
  });
  test('does not count a vote that was refused', () => {
    const operation = foldEvents(listRequestEvents(plan, facts), [
      castVote('bo', 'approve', 20, plan, { accepted: false }),
    ]);
    expect(operation.rounds[0]?.votes).toEqual([]);
  });
  test('an operation records only its first abort', () => {
    const operation = foldEvents(listRequestEvents(plan, facts), [
      castVote('bo', 'abort', 20, plan),
      castVote('chen', 'abort', 21, plan),
    ]);
    expect(operation.abort?.identity).toBe('bo');
  });
  test('a new plan takes effect only when it is approved', () => {
    const fresh = { ...plan, maxLoss_s: 900 };
    const asked = {
      round: 2,
      planHash: 'h2',
      deadline: timeAt(1000),
      why: 'the lag grew',
      plan: fresh,
      facts,
      nonce: 'n',
    };
    const round2 = eventAt({ type: 'approval-asked', by: 'step:preflight', data: asked }, 70);
    expect(approvedOperation([round2]).plan.maxLoss_s).toBe(plan.maxLoss_s);
    const decided = { round: 2, decision: 'approved', by: ['bo', 'chen'], votes: { seq: 0, mac: '' } } as const;
    const yes = eventAt({ type: 'approval-decided', by: 'muster', data: decided }, 90);
    expect(approvedOperation([round2, yes])).toMatchObject({ plan: { maxLoss_s: 900 }, planHash: 'h2' });
  });
});
