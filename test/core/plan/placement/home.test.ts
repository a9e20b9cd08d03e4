import { describe, expect, test } from 'vitest';
import { known, unknown } from '../../../../core/base/observed.ts';
import type { Proposal } from '../../../../core/data/database-plan.ts';
import { proposeMethod, type ReplicationState } from '../../../../core/plan/assessment/proposal.ts';
import {
  doLastTwoSamplesAgree,
  evaluateHomeProbes,
  evaluateHomeSamples,
  HOME_PARTS,
  type HomePart,
  type HomePartVerdict,
  type HomeSample,
  isHomeVerdictUnconfirmed,
  type Probe,
  toHomeFacts,
} from '../../../../core/plan/placement/home.ts';
import { buildPlanAndFacts, observedDatabase, START_TIME, timeAt } from '../../fixture.ts';
import { HOMES, homeOf, probesOf } from '../../homes.ts';

describe('the verdict on home', () => {
  const probe = (result: Probe['result'], part: HomePart = 'controlPlane'): Probe => ({
    part,
    what: 'x',
    result,
    detail: '',
  });
  test.each([
    [[], 'lost'],
    [['silent', 'silent'], 'lost'],
    [['silent', 'untold'], 'lost'],
    [['ok', 'ok'], 'healthy'],
    [['ok', 'throttled'], 'healthy'],
    [['throttled'], 'healthy'],
    [['ok', 'silent'], 'impaired'],
    [['failing', 'silent'], 'impaired'],
    [['stopped', 'silent'], 'impaired'],
    [['fenced', 'silent'], 'impaired'],
    [['refused'], 'impaired'],
  ] as const)('the probe results %j classify home as %s', (results, verdict) => {
    expect(evaluateHomeProbes(results.map((result) => probe(result)))).toBe(verdict);
  });
  test('stopped capacity does not affect the verdict on home', () => {
    expect(evaluateHomeProbes([probe('ok'), probe('stopped', 'capacity')])).toBe('healthy');
    expect(evaluateHomeProbes([probe('silent'), probe('stopped', 'capacity')])).toBe('lost');
  });
});

const look = (parts: keyof typeof HOMES, seconds: number): HomeSample => ({
  at: timeAt(seconds),
  probes: probesOf(HOMES[parts]),
});

describe('repeated checks of home', () => {
  test.each([
    [['lost'], true],
    [['lost', 'healthy'], true],
    [['healthy', 'lost'], true],
    [['healthy'], false],
    [['lost', 'lost'], false],
    [['lost', 'healthy', 'healthy'], false],
    [['lost', 'healthy', 'lost'], false],
  ] as const)('decides whether home’s verdict is still unconfirmed after the checks %j: %s', (seen, expected) => {
    expect(isHomeVerdictUnconfirmed(evaluateHomeSamples(seen.map((one, nth) => look(one, nth * 8))))).toBe(expected);
  });

  test.each([
    ['a brief failure in the first check', ['lost', 'healthy'], 'impaired', false],
    ['a brief failure, then two healthy checks', ['lost', 'healthy', 'healthy'], 'healthy', true],
    ['a brief failure in the second check', ['healthy', 'lost'], 'impaired', false],
    ['no response in two checks', ['lost', 'lost'], 'lost', true],
    ['home goes down between checks', ['healthy', 'lost', 'lost'], 'lost', true],
    ['home responds again', ['lost', 'lost', 'impaired'], 'impaired', false],
  ] as const)('combines repeated checks of home into one verdict: %s', (_, seen, verdict, settled) => {
    const home = evaluateHomeSamples(seen.map((one, nth) => look(one, nth * 8)));
    expect([home.verdict, doLastTwoSamplesAgree(home)]).toEqual([verdict, settled]);
  });
  test('a single check does not confirm the verdict on home', () => {
    const once = evaluateHomeSamples([look('lost', 0)]);
    expect([once.verdict, doLastTwoSamplesAgree(once)]).toEqual(['lost', false]);
  });
  test('uses the second check for a component that the first could not observe', () => {
    const first = { at: START_TIME, probes: probesOf({ ...HOMES.healthy, database: 'unknown' }) };
    expect(evaluateHomeSamples([first, look('healthy', 8)]).parts.database).toBe('healthy');
  });
});

describe('verdicts on home’s components', () => {
  test.each([
    ['frontDoor', ['failing'], 'impaired'],
    ['frontDoor', ['silent'], 'lost'],
    ['frontDoor', ['fenced'], 'unknown'],
    ['controlPlane', ['failing', 'silent'], 'lost'],
    ['controlPlane', ['failing', 'ok'], 'impaired'],
    ['controlPlane', ['throttled', 'ok'], 'healthy'],
    ['controlPlane', ['refused', 'silent'], 'impaired'],
    ['database', ['stopped'], 'lost'],
    ['database', ['untold'], 'unknown'],
    ['database', ['throttled'], 'healthy'],
    ['capacity', ['ok', 'stopped'], 'impaired'],
    ['capacity', ['stopped', 'stopped'], 'lost'],
  ] as const)('the component %s with the probe results %j is %s', (part, results, verdict) => {
    const probes = results.map((result): Probe => ({ part, what: 'x', result, detail: '' }));
    expect(evaluateHomeSamples([{ at: START_TIME, probes }]).parts[part]).toBe(verdict);
  });
  test('records when each component of home was first seen failing', () => {
    const facts = toHomeFacts(evaluateHomeSamples([look('healthy', 0), look('impaired', 8), look('impaired', 16)]));
    expect(facts.lookedAt).toEqual([timeAt(0), timeAt(8), timeAt(16)]);
    expect(facts.parts.find(({ part }) => part === 'frontDoor')).toMatchObject({
      verdict: 'impaired',
      since: timeAt(8),
    });
    expect(facts.parts.find(({ part }) => part === 'capacity')).toMatchObject({ verdict: 'healthy', since: null });
  });
  test('reports a brief failure as `impaired`, with the time of the failed check', () => {
    const facts = toHomeFacts(evaluateHomeSamples([look('lost', 0), look('healthy', 8)]));
    const users = facts.parts.find(({ part }) => part === 'frontDoor');
    expect(users).toMatchObject({ verdict: 'impaired', since: timeAt(0) });
  });
});

/** The table: what home's state asks for. A part that is left out is any. */
const RULES: readonly (readonly [Partial<Record<HomePart, readonly HomePartVerdict[]>>, ReplicationState, Proposal])[] =
  [
    // The database answers: nothing need be lost, whatever else fails.
    [{ database: ['healthy', 'impaired'] }, 'copies', 'switchover'],
    // It says that it does not serve.
    [{ database: ['lost'] }, 'copies', 'failover'],
    // The state of the database is unknown. Users are served, and a move would interrupt them.
    [{ database: ['unknown'], frontDoor: ['healthy'], capacity: ['healthy', 'impaired', 'unknown'] }, 'copies', 'stay'],
    [{ database: ['unknown'], frontDoor: ['healthy'], capacity: ['lost'] }, 'copies', 'failover'],
    [{ database: ['unknown'], frontDoor: ['impaired', 'lost', 'unknown'] }, 'copies', 'failover'],
    // It says that it serves, and nothing is copied any more: a switchover would wait for ever.
    [
      {
        database: ['healthy', 'impaired', 'unknown'],
        frontDoor: ['healthy'],
        capacity: ['healthy', 'impaired', 'unknown'],
      },
      'stalled',
      'stay',
    ],
    [{ frontDoor: ['impaired', 'lost', 'unknown'] }, 'stalled', 'failover'],
    [{ database: ['lost'] }, 'stalled', 'failover'],
  ];

const VERDICTS: readonly HomePartVerdict[] = ['healthy', 'impaired', 'lost', 'unknown'];
const ALL = VERDICTS.flatMap((frontDoor) =>
  VERDICTS.flatMap((database) =>
    VERDICTS.flatMap((controlPlane) => VERDICTS.map((capacity) => ({ frontDoor, database, controlPlane, capacity }))),
  ),
);

describe('proposeMethod', () => {
  test.each(RULES)('with home’s components %j and the replication state `%s`, proposes %s', (rule, state, proposal) => {
    const covered = ALL.filter((parts) => HOME_PARTS.every((part) => rule[part]?.includes(parts[part]) ?? true));
    expect(covered.length).toBeGreaterThan(3);
    for (const parts of covered) {
      expect(proposeMethod({ verdict: 'impaired', parts }, state), JSON.stringify(parts)).toBe(proposal);
      expect(proposeMethod({ verdict: 'healthy', parts }, state)).toBe('switchover');
      expect(proposeMethod({ verdict: 'lost', parts }, state)).toBe('failover');
    }
  });
  test('exactly one proposal rule matches each state of home while the database replicates', () => {
    for (const parts of ALL) {
      const rules = RULES.filter(
        ([rule, state]) => state === 'copies' && HOME_PARTS.every((part) => rule[part]?.includes(parts[part]) ?? true),
      );
      expect(rules, JSON.stringify(parts)).toHaveLength(1);
    }
  });
  test('proposes a failover only if the database is down, or is unknown while users are not served', () => {
    for (const parts of ALL) {
      if (proposeMethod({ verdict: 'impaired', parts }, 'copies') !== 'failover') continue;
      expect(['lost', 'unknown']).toContain(parts.database);
      expect(parts.frontDoor === 'healthy' && parts.capacity !== 'lost' && parts.database !== 'lost').toBe(false);
    }
  });
  test('without a database, advises against moving only if users are served while home’s APIs are down', () => {
    for (const parts of ALL) {
      const stays = parts.frontDoor === 'healthy' && parts.capacity !== 'lost' && parts.controlPlane === 'lost';
      expect(proposeMethod({ verdict: 'impaired', parts }, 'none')).toBe(stays ? 'stay' : 'switchover');
    }
  });
});

describe('the plan', () => {
  const at = (parts: Parameters<typeof homeOf>[0], more = {}, choice?: 'switchover' | 'failover') =>
    buildPlanAndFacts('impaired', {
      topology: { home: homeOf(parts, START_TIME), ...more },
      ...(choice === undefined ? {} : { choice }),
    });
  test('plans a lossless switchover when the application fails and its database is healthy', () => {
    const { plan, facts } = at({ frontDoor: 'impaired' });
    expect(plan).toMatchObject({ forced: false, maxLoss_s: 0, database: { method: 'switchover' } });
    expect(facts.verdict).toBe('impaired');
    expect(facts.stay).toBeUndefined();
  });
  test('plans a switchover when some APIs fail and the database responds', () => {
    expect(at({ controlPlane: 'impaired' }).plan).toMatchObject({ forced: false, database: { method: 'switchover' } });
  });
  test('advises against moving but offers a failover when only home’s APIs are down', () => {
    const { plan, facts } = at({ controlPlane: 'lost', database: 'unknown', capacity: 'unknown' });
    expect(facts.stay).toEqual(expect.any(String));
    expect(plan).toMatchObject({ forced: true, database: { method: 'failover' } });
  });
  test('plans a failover when the database has stopped replicating', () => {
    const stalled = { database: known(observedDatabase({ lag: known({ lag_ms: 100, age_s: 181 }) })) };
    expect(at({ frontDoor: 'impaired' }, stalled).plan.database.method).toBe('failover');
    // CloudWatch that does not answer says nothing of it.
    const unread = { database: known(observedDatabase({ lag: unknown('no answer') })) };
    expect(at({ frontDoor: 'impaired' }, unread).plan.database.method).toBe('switchover');
  });
  test('plans a failover from an unhealthy home when the standby is resynchronising', () => {
    const members = observedDatabase().members.map((one) =>
      one.isWriter ? one : { ...one, synchronization: 'pending-resync' },
    );
    const { plan } = at({ frontDoor: 'lost' }, { database: known(observedDatabase({ members })) });
    expect(plan.database.method).toBe('failover');
  });
});
