import { describe, expect, test } from 'vitest';
import { known } from '../../../../core/base/observed.ts';
import { failArming } from '../../../../core/checks/check.ts';
import { MUSTER_IDENTITY } from '../../../../core/operation/armed.ts';
import type { Placement } from '../../../../core/plan/placement/placement.ts';
import type { ArmedFacts } from '../../../../core/watch/armed/decide.ts';
import { type ArmedPageFacts, formatArmedPageWarning } from '../../../../core/watch/armed/known-hold.ts';
import { APP, event, requestBy, silentCheck } from '../../../lambdas/watch/armed/fixture.ts';
import { foldEvents, HOME, timeAt } from '../../fixture.ts';

const SILENT = silentCheck(-3);
const FACTS: ArmedFacts = {
  app: APP,
  now: timeAt(0),
  placements: [SILENT],
  operations: [],
  locks: [],
  readiness: { passed: ['ttl'], findings: [], told: [] },
  readinessCheckedAt: timeAt(-3_000),
};

const changeSample = (change: Partial<Placement>) => ({ ...SILENT, placement: { ...SILENT.placement, ...change } });
const decline = (requester: string) =>
  foldEvents([...requestBy(requester), event('operation-ended', { outcome: 'declined', why: '' }, -10)]);
function withFinding(change: object): Partial<ArmedFacts> {
  const finding = { checks: [], verdict: 'fail', id: 'x', what: '', fix: '', since: timeAt(-900), ...change } as const;
  return { readiness: { ...FACTS.readiness, findings: [finding] } };
}

describe('the page of an armed application', () => {
  const format = (change: Partial<ArmedPageFacts>) =>
    formatArmedPageWarning({ ...FACTS, lastDecision: undefined, ...change });
  const decideAt = (at_s: number, why: 'loss-too-high' | 'checkers-disagree') => {
    const data = { decision: { does: 'hold', why, says: 'it may lose too much' }, alertSeq: null } as const;
    return { lastDecision: { type: 'armed-decided', at: timeAt(at_s), data } as ArmedPageFacts['lastDecision'] };
  };

  test.each<[string, Partial<ArmedPageFacts>]>([
    ['not checked in the last 2 hours', { readinessCheckedAt: timeAt(-7_200) }],
    ['not checked in the last 2 hours', { readinessCheckedAt: undefined }],
    ['a person has locked it', { locks: [{ seq: 1, by: 'ana', at: timeAt(-500), reason: 'a migration' }] }],
    ['check of the standby failed', withFinding({ verdict: 'fail' })],
    ['no answer before this outage', withFinding({ verdict: 'unknown' })],
    ['the readiness check armed fails', withFinding({ ...failArming('loss', 'data', '', ''), checks: ['armed'] })],
    ['in the last 24 hours', { operations: [decline(MUSTER_IDENTITY)] }],
    ['people have stopped a promote', { operations: [decline('ana')] }],
    ['a promote is under way', { operations: [foldEvents(requestBy('ana'))] }],
    [`a part of ${HOME} answers`, { placements: [{ ...SILENT, lostSince: {} }] }],
    ['they prove nothing', { placements: [{ ...SILENT, routedWhileUp: [] }] }],
    ['a resolver does not answer', { placements: [changeSample({ hasSilentResolver: true })] }],
    ['it may lose too much', decideAt(-20, 'loss-too-high')],
  ])('says that people must act: %s', (reason, change) => {
    expect(format(change)).toMatch(new RegExp(`^People must act\\. .*${reason}`));
  });

  test.each<[string, Partial<ArmedPageFacts>]>([
    [
      'Muster waits for more checks and Route 53',
      { placements: [changeSample({ dns: { ...known([HOME]), at: timeAt(-3) } })] },
    ],
    ['the last decision waited for Route 53', decideAt(-20, 'checkers-disagree')],
    ['the last decision is of an earlier outage', decideAt(-900, 'loss-too-high')],
    ['Muster has requested the promote', { operations: [foldEvents(requestBy(MUSTER_IDENTITY))] }],
  ])('has no warning if %s', (_, change) => {
    expect(format(change)).toBeUndefined();
  });

  test('promises nothing if the ledger has not answered', () => {
    expect(formatArmedPageWarning(undefined)).toContain('People must act');
  });
});
