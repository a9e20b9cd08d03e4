import { describe, expect, test } from 'vitest';
import type { LedgerEvent } from '../../../core/events/events.ts';
import type { RecordedPlacement } from '../../../core/evidence/placement-history.ts';
import { MAX_WATCH_SAMPLES } from '../../../core/watch/debounce.ts';
import {
  type ChangeDecision,
  decideAroundMove,
  decideChange,
  findChangeInRun,
  getWatchFacts,
  listUnreportedSamples,
  type RunEvidence,
  type WatchFacts,
} from '../../../core/watch/decide.ts';
import type { WatchContext } from '../../../core/watch/watch-context.ts';
import { approvedOperation, eventAt, getShop, timeAt } from '../fixture.ts';
import { buildPlacement, HOME, type PlacementScene, STANDBY } from '../placements.ts';

const DOWN: PlacementScene = { home: 'lost' };
const PARTIAL: PlacementScene = { dns: [HOME, STANDBY] };
const AWAY: PlacementScene = { dns: [STANDBY], writer: STANDBY };

const buildPostedOutage = (canWrite: 'some' | 'none'): readonly LedgerEvent[] =>
  [
    { type: 'service-changed', at: timeAt(0), data: { service: 'not-served', was: 'served', users: { canWrite } } },
    { type: 'watch-told', at: timeAt(0) },
  ] as LedgerEvent[];

const getFacts = (
  scene: PlacementScene,
  history: readonly LedgerEvent[],
  context: Partial<WatchContext> = {},
): WatchFacts =>
  getWatchFacts(getShop(), history, buildPlacement(scene), {
    intendedRegion: HOME,
    isMoveAffectingUsers: false,
    ...context,
  });

describe('the rules about moves', () => {
  test('a running move gets no alert, but its outage still pages', () => {
    const decide = (scene: PlacementScene) => decideAroundMove(getFacts(scene, [], { isMoveAffectingUsers: true }));
    expect(decide(DOWN)).toBe('page');
    expect(decide({})).toBe('wait');
  });

  test('a successful move ends the outage that was reported before it', () => {
    const context = { intendedRegion: STANDBY, lastMove: { endedAt: timeAt(90), movedAt: timeAt(80), isDown: false } };
    expect(decideAroundMove(getFacts(AWAY, buildPostedOutage('none'), context))).toMatchObject({
      service: 'served',
      since: timeAt(80),
      movedTo: STANDBY,
    });
    expect(decideAroundMove(getFacts(AWAY, [], context))).toBeUndefined();
  });

  test('a missing writer causes no alert for two minutes after the writer has moved', () => {
    const step = 'promote-database';
    const endedMove = approvedOperation([
      eventAt({ type: 'step-started', by: 'muster', data: { step, region: STANDBY } }, 60),
      eventAt({ type: 'step-done', by: 'muster', data: { step, outcome: 'done', detail: 'promoted' } }, 100),
    ]);
    const decideAt = (seconds: number) =>
      decideAroundMove(getFacts({ ...AWAY, writer: null, seconds }, [], { intendedRegion: STANDBY, endedMove }));
    expect(decideAt(219)).toBe('wait');
    expect(decideAt(220)).toBeUndefined();
  });

  test.each<[string, PlacementScene, 'wait' | undefined]>([
    ['writes to the old database are no recovery', { dns: [HOME], takesRemoteWrites: true }, 'wait'],
    ['an old database without users does not delay a recovery', {}, undefined],
    ['an old database with users does not hide an outage', { dns: [HOME], home: 'failing' }, undefined],
  ])('%s', (_, scene, expected) => {
    const parted: PlacementScene = { ...AWAY, hasNoFollower: true, ...scene };
    expect(decideAroundMove(getFacts(parted, buildPostedOutage('none'), { intendedRegion: STANDBY }))).toBe(expected);
  });
});

describe('a rule that has found no change finds none with more samples', () => {
  const SCENES: readonly PlacementScene[] = [{}, PARTIAL, DOWN, { writer: 'unknown' }];
  const NO_EVIDENCE: RunEvidence = {
    changeInRun: undefined,
    recordedFailures: [],
    maintenance: { hasLostRegion: false },
  };

  /** Returns each pair of consecutive answers, over all runs that `SCENES` can form. */
  function listTransitions(
    history: readonly LedgerEvent[],
    decide: (facts: WatchFacts, samples: readonly RecordedPlacement[]) => ChangeDecision,
  ): readonly string[] {
    const transitions = new Set<string>();
    const visit = (
      facts: WatchFacts,
      earlier: readonly RecordedPlacement[],
      scene: PlacementScene,
      previous: string,
    ): void => {
      const samples = [
        ...earlier,
        { placement: buildPlacement({ ...scene, seconds: 10 * earlier.length }), lostSince: {} },
      ];
      const decision = decide(facts, samples);
      const answer = typeof decision === 'object' ? 'change' : (decision ?? 'nothing');
      transitions.add(`${previous} > ${answer}`);
      if (samples.length < MAX_WATCH_SAMPLES) for (const next of SCENES) visit(facts, samples, next, answer);
      else if (answer === 'again') transitions.add('undecided');
    };
    for (const scene of SCENES) visit(getFacts(scene, history), [], scene, 'again');
    return [...transitions].sort();
  }
  const TRANSITIONS = ['again > again', 'again > change', 'again > nothing', 'nothing > nothing'];

  test.each([
    ['a new outage', []],
    ['a recovery', buildPostedOutage('none')],
  ])('while the watch confirms %s', (_, history) => {
    expect(listTransitions(history, findChangeInRun)).toEqual(TRANSITIONS);
  });

  test('while the watch confirms that an outage has spread to all users', () => {
    expect(
      listTransitions(buildPostedOutage('some'), (facts, samples) => decideChange(facts, NO_EVIDENCE, samples)),
    ).toEqual(TRANSITIONS);
  });

  test('even if a later sample explains an inconclusive one', () => {
    const down: PlacementScene = { ...DOWN, dns: [STANDBY] };
    const inconclusive: PlacementScene = { ...down, writer: 'unknown' };
    const facts = getFacts(inconclusive, []);
    const samples = [inconclusive, down].map(
      (scene) =>
        ({ placement: buildPlacement(scene), lostSince: {}, outage: { since: timeAt(-1000) } }) as RecordedPlacement,
    );
    expect(findChangeInRun(facts, samples.slice(0, 1))).toBeUndefined();
    expect(findChangeInRun(facts, samples)).toBe('again');
    expect(decideChange(facts, NO_EVIDENCE, samples)).toBeUndefined();
  });
});

describe('the samples of a run that ended before its alert', () => {
  const count = (scenes: readonly PlacementScene[], context: Partial<WatchContext> = {}, seconds = 100): number =>
    listUnreportedSamples(
      getFacts({ ...DOWN, seconds }, [], context),
      scenes.map((scene, index) => ({
        placement: buildPlacement({ ...scene, seconds: 11 * index }),
        lostSince: {},
        ...(scene === DOWN && { outage: { since: timeAt(0) } }),
      })),
    ).length;

  test('count in the next run, which still needs one of its own', () => {
    expect(count([DOWN, DOWN, DOWN, DOWN, DOWN])).toBe(4);
  });
  test('count only for the time that they span, so a late run does not page for a blip', () => {
    expect(count([DOWN, DOWN, DOWN, DOWN], {}, 35)).toBe(3);
  });
  test('do not count if users were served since', () => {
    expect(count([DOWN, DOWN, {}, DOWN])).toBe(1);
  });
  test('do not count if a move has ended since', () => {
    expect(count([DOWN, DOWN, DOWN], { lastMove: { endedAt: timeAt(50), isDown: false } })).toBe(0);
  });
});
