import { describe, expect, test } from 'vitest';
import { NO_ZONE_ROLE_CODE } from '../../../../core/base/config/zone-roles.ts';
import type { Need } from '../../../../core/base/need.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { assessMove, type Evidence } from '../../../../core/plan/assessment/assess-move.ts';
import { listNeeds } from '../../../../core/plan/assessment/needs.ts';
import { doChecksPass, mergeAnswers } from '../../../../core/plan/health/checks.ts';
import type { Placement } from '../../../../core/plan/placement/placement.ts';
import { getUserAccess } from '../../../../core/plan/placement/user-access.ts';
import { WORKERS } from '../../../../sandbox/rehearsal/scenarios/workers.ts';
import { buildShape } from '../../../sim/stories/shape.ts';
import { buildPlanAndFacts, getShop } from '../../fixture.ts';
import { buildCountedPlacement, buildPlacement, HOME, STANDBY, withRegion } from '../../placements.ts';

interface Options extends Partial<Evidence> {
  readonly needs?: readonly Need[];
  readonly needsWriter?: boolean;
}

const assess = (placement: Placement, { needs = [], needsWriter, ...evidence }: Options = {}) =>
  assessMove(
    { ...getShop(), verify: { ...getShop().verify, needsWriter } },
    { from: HOME, to: STANDBY, needs },
    { placement, earlier: { passedWhilePassive: [STANDBY] }, ...evidence },
  );
const listCodes = (placement: Placement, options?: Options) =>
  assess(placement, options).objections.map(({ code }) => code);
const { at } = buildPlacement();

test.each([
  [10, 10, false],
  [10, 9, false],
  [10, 8, true],
  [0, 1, false],
  [1, 8, false],
  [4, 5, true],
  [4, 4, true],
  [0, 0, true],
])(
  'decides whether the target is failing when %i of 10 checks pass at home and %i in the standby: %s',
  (home, standby, fails) => {
    expect(listCodes(buildCountedPlacement(home, standby))).toEqual(fails ? ['target-fails'] : []);
  },
);

test('uses recent health checks to confirm that a partly failing target is healthier than home', () => {
  const listAfter = (home: number, standby: number) =>
    listCodes(buildCountedPlacement(4, 7), {
      earlier: {
        passedWhilePassive: [STANDBY],
        placements: Array.from({ length: 5 }, () => buildCountedPlacement(home, standby)),
      },
    });
  expect([listAfter(4, 7), listAfter(5, 5), listAfter(4, 10)]).toEqual([[], ['target-fails'], ['target-fails']]);
});

test.each([
  [10, 'all'],
  [9, undefined],
  [8, 'some'],
  [1, 'some'],
  [0, 'none'],
])('if %i of 10 health checks pass, %s of the users can write', (count, canWrite) => {
  const access = getUserAccess(buildCountedPlacement(count, 10, { users: 'failing' }));
  expect(access.known ? access.value.canWrite : undefined).toBe(canWrite);
});

test('health checks count as failed in a region that cannot reach the writer', () => {
  expect(assess(buildCountedPlacement(10, 10, { dns: [HOME, STANDBY] })).users).toEqual(known({ ok: 10, of: 20 }));
});

describe('a failing standby', () => {
  const failing = buildCountedPlacement(10, 0);
  const behindPage = withRegion(buildCountedPlacement(10, 10), STANDBY, { showsPage: { ...known(true), at } });
  const withoutTasks = withRegion(failing, STANDBY, {
    services: { web: { ...known({ desired: 0, running: 0 }), at } },
  });

  test.each<[string, Placement, Options]>([
    ['as verify.needsWriter says', failing, { needsWriter: true }],
    ['may need the writer', failing, { earlier: {} }],
    ['only because the writer does', buildCountedPlacement(0, 0, { home: 'database-down' }), {}],
    ['web has no task', withoutTasks, { needsWriter: false }],
    ['no drill.host', behindPage, { needsWriter: false }],
  ])('does not object to a failing standby whose health cannot be judged: %s', (why, placement, options) => {
    expect(assess(placement, options)).toMatchObject({ target: { why: expect.stringContaining(why) }, objections: [] });
  });

  test('objects to a failing standby with `needsWriter: false`, without earlier observations', () => {
    expect(listCodes(failing, { earlier: {}, needsWriter: false })).toEqual(['target-fails']);
  });

  test('objects to a standby that recently failed while the writer was healthy', () => {
    const listAfter = (seen: Placement) =>
      listCodes(buildCountedPlacement(0, 0, { home: 'api-silent' }), {
        earlier: { passedWhilePassive: [STANDBY], placements: [seen] },
      });
    expect([failing, buildCountedPlacement(10, 10), withoutTasks].map(listAfter)).toEqual([['target-fails'], [], []]);
  });

  test('detects a failing standby behind a maintenance page that returns 200', () => {
    const answer = { ...known({ result: 'failing', detail: 'HTTP 503', checks: { ok: 0, of: 10 } } as const), at };
    expect(listCodes(withRegion(behindPage, STANDBY, { behindPage: answer }))).toEqual(['target-fails']);
  });

  test('says that a move will not help when TLS fails in both regions', () => {
    const frontDoor = {
      ...known({ result: 'failing', detail: 'TLS fails', isTlsError: true, checks: { ok: 0, of: 10 } } as const),
      at,
    };
    const expired = withRegion(withRegion(withoutTasks, STANDBY, { frontDoor }), HOME, { frontDoor });
    expect(assess({ ...expired, users: frontDoor }).objections[0]?.says).toBe(
      'Both regions fail alike (TLS fails), so a move will not help',
    );
    // Users are served, so a CDN trusts these certificates.
    expect(listCodes(expired)).toEqual([]);
  });
});

test('objects to an unresponsive Route 53 API only if the move needs it to switch traffic', () => {
  const options = { needs: [{ region: HOME, api: 'route-53' }], recordSets: unknown('no answer', 'silent') } as const;
  expect(listCodes(buildPlacement(), options)).toEqual(['users-cannot-follow']);
  expect(listCodes(buildPlacement({ dns: [STANDBY] }), options)).toEqual([]);
  expect(listCodes(buildPlacement(), { ...options, needs: [] })).toEqual([]);
  expect(listCodes(buildPlacement(), { ...options, recordSets: unknown('busy', 'throttled') })).toEqual([]);
});

test('falls back to readiness’s last finding when the record sets cannot be read', () => {
  const earlier = { recordsProblem: 'no such record' };
  expect(listCodes(buildPlacement(), { earlier, recordSets: unknown('no answer') })).toEqual(['records-not-movable']);
  expect(listCodes(buildPlacement(), { earlier, recordSets: known([]) })).toEqual([]);
});

test.each([
  ['api-silent', 'api-silent', true],
  ['ok', 'api-silent', false],
  ['lost', 'api-silent', false],
  ['api-throttled', 'api-throttled', false],
] as const)(
  'decides whether to object when a required API at home was %s and is now %s: %s',
  (before, now, objects) => {
    const options = {
      needs: [{ region: HOME, api: 'compute' }],
      earlier: { placements: [buildPlacement({ home: before })] },
    } as const;
    expect(listCodes(buildPlacement({ home: now }), options)).toEqual(objects ? ['needs-failing-api'] : []);
  },
);

test('lists the home region’s APIs that a planned move depends on', () => {
  const { plan } = buildPlanAndFacts('healthy');
  const listHomeApis = (needs: readonly Need[]) =>
    needs.flatMap((need) => ('region' in need && need.region === HOME ? need.api : []));
  expect(listHomeApis(listNeeds(plan, getShop()))).toEqual(['rds']);
  expect(listHomeApis(listNeeds({ ...plan, oneRegion: ['carts'] }, getShop()))).toEqual(['rds', 'compute']);
  expect(listHomeApis(listNeeds(plan, getShop(), { wasForcedHome: true }))).toEqual(['rds', 'route-53']);
});

test('timeouts among successful health checks count as failures only after a long enough wait', () => {
  const [silent, ok] = [
    { result: 'silent', detail: 'no answer' },
    { result: 'ok', detail: 'HTTP 200' },
  ];
  expect(mergeAnswers([silent, ok, silent], doChecksPass, 3_000)).toMatchObject({
    result: 'failing',
    detail: '1 of 3 checks pass, others get no answer',
  });
  expect(mergeAnswers([silent, ok, ok], doChecksPass, 1_200)).toMatchObject({ result: 'ok', checks: { ok: 2, of: 2 } });
  expect(mergeAnswers([silent, silent], doChecksPass, 1_200)).toMatchObject(silent);
});

test('a standby’s failed checks are not blamed on the missing writer if some checks pass', () => {
  expect(listCodes(buildCountedPlacement(7, 4), { earlier: {} })).toEqual(['target-fails']);
});

test('objects to a move that must stop a worker whose API is failing', () => {
  const [worker] = WORKERS;
  if (worker === undefined) throw new Error('there is no worker');
  const seen = withRegion(buildPlacement(), HOME, { workers: { [worker.name]: { ...unknown('HTTP 503'), at } } });
  const { objections } = assessMove(
    { ...getShop(), workers: [worker] },
    { from: HOME, to: STANDBY, needs: [{ region: HOME, api: 'compute' }] },
    { placement: buildPlacement(), earlier: { placements: [seen, { ...seen }] } },
  );
  expect(objections).toEqual([{ code: 'needs-failing-api', says: expect.stringContaining(worker.name) }]);
});

describe('a switch driver', () => {
  const { plan } = buildPlanAndFacts('healthy');
  const app = buildShape(['aurora', 'ecs', 'stop', 'name', 'switch']).applications['shop'] ?? getShop();
  const silent = { ...unknown('no answer', 'silent'), at };
  const listSentences = (now: Partial<Placement>, before: Partial<Placement>, strategy = plan.traffic.strategy) =>
    assess(
      { ...buildPlacement(), ...now },
      {
        needs: listNeeds({ ...plan, traffic: { ...plan.traffic, strategy } }, app),
        earlier: { placements: [{ ...buildPlacement(), ...before }] },
      },
    ).objections.map(({ says }) => says);

  test.each([
    ['accelerator', { trafficSwitchFailure: silent }, /^Users .* the Global Accelerator API does not answer/],
    ['function', { trafficSwitchFailure: silent }, /^Users .* the traffic driver does not answer/],
    ['stop', { switches: { db: silent } }, /^The switch db .* the Route 53 API does not answer/],
    ['arc', { switches: { uploads: silent } }, /^The switch uploads .* its driver does not answer/],
  ] as const)('objects to a switch only after two consecutive timeouts: %s, %j', (strategy, failure, pattern) => {
    expect(listSentences(failure, failure, strategy)).toEqual([expect.stringMatching(pattern)]);
    expect([listSentences(failure, {}, strategy), listSentences({}, failure, strategy)]).toEqual([[], []]);
  });

  test.each([
    [unknown('it threw', 'failing'), 1],
    [unknown('no such function', 'ResourceNotFoundException'), 1],
    [known({ leadsTo: [], problems: ['it is an alias'] }), 1],
    [known({ leadsTo: [HOME], problems: ['it is slow'] }), 0],
    [unknown('busy', 'throttled'), 0],
    [unknown('STS is silent', 'no-credentials'), 0],
  ])('the switch driver response %j raises %i objections immediately', (observed, count) => {
    expect(listSentences({ switches: { uploads: { ...observed, at } } }, {})).toHaveLength(count);
  });
});

test('a refused zone role objects only to a move home, and is not taken for an outage of Route 53', () => {
  const evidence = {
    placement: buildPlacement({ dns: [HOME, STANDBY] }),
    recordSets: unknown('Muster may not assume it', NO_ZONE_ROLE_CODE),
  };
  const listSentences = (from: string, to: string) =>
    assessMove(getShop(), { from, to, needs: [{ api: 'route-53', region: HOME }] }, evidence).objections.map(
      ({ says }) => says,
    );
  expect(listSentences(HOME, STANDBY)).toEqual([]);
  expect(listSentences(STANDBY, HOME)).toEqual(['DNS was not checked, because Muster may not assume it']);
});

test('an outage that has ended does not make a partly failing target better than home', () => {
  const earlier = {
    passedWhilePassive: [STANDBY],
    placements: Array.from({ length: 9 }, () => buildCountedPlacement(0, 4)),
  };
  expect([10, 0].map((home) => listCodes(buildCountedPlacement(home, 4), { earlier }))).toEqual([['target-fails'], []]);
});

test('a partly failing target is no better than an outage that had just ended before the plan', () => {
  const listAfter = (outage_s: number, standby: number) => {
    const outageReturnedAt = new Date(Date.parse(at) - outage_s * 1000).toISOString();
    const earlier = { passedWhilePassive: [STANDBY], outageReturnedAt };
    return assess(buildCountedPlacement(0, standby), { earlier }).objections.map(({ says }) => says);
  };
  expect(listAfter(599, 4)).toEqual([
    expect.stringContaining('0 of 10 checks pass, but users recovered only minutes ago'),
  ]);
  expect([listAfter(600, 4), listAfter(0, 10)]).toEqual([[], []]);
});
