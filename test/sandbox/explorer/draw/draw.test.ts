import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { loadConfigOrExample } from '../../../../cli/artifacts.ts';
import { OPERATION_KINDS, SELF_TEST } from '../../../../core/base/kinds.ts';
import { withoutApplicationNames } from '../../../../core/config/application-names.ts';
import { parseConfig } from '../../../../core/config/parse.ts';
import { unbindSwitchFunctions } from '../../../../core/config/switches.ts';
import { requireValidConfig } from '../../../../infra/config-file.ts';
import {
  CI_SEEDS,
  configOf,
  drawRun,
  drawRuns,
  isApprovedMoveAct,
  listFeatures,
} from '../../../../sandbox/explorer/draw/draw.ts';
import { listAllowedPairs, listPairs } from '../../../../sandbox/explorer/draw/pairs.ts';
import { isPartialOutage } from '../../../../sandbox/explorer/draw/partial-outage.ts';
import { compactRun, parseRun, type Run } from '../../../../sandbox/explorer/run.ts';
import { buildSeedChanges, SETTINGS } from '../../../../sandbox/explorer/settings/settings.ts';
import { shrinkRun } from '../../../../sandbox/explorer/shrink.ts';
import { TROUBLES, WRITTEN_TROUBLES } from '../../../../sandbox/explorer/troubles.ts';

const example = { config: await loadConfigOrExample(), application: 'shop', isOwn: false };
const draw = (seed: number, count: number, target = example) => drawRuns(target, `${seed}`, count);
const runs = draw(1, 2_000);
const ciRuns = runs.slice(0, CI_SEEDS.length);
const entranceRuns = runs.filter(({ setup }) => 'entrances' in setup);
const lambdaRuns = runs.filter(({ setup }) => 'lambda' in setup);
const teamRuns = runs.filter(({ setup }) => 'twoTeams' in setup);

test('the explorer generates the same runs for a seed, and different runs for another seed', () => {
  expect(draw(1, 20)).toEqual(runs.slice(0, 20));
  const stories = (some: Run[]) => some.map(({ setup, acts }) => JSON.stringify({ setup, acts }));
  expect(stories(draw(2, 20)).filter((one) => stories(runs.slice(0, 20)).includes(one))).toEqual([]);
});

test('a run can be regenerated from its name', () => {
  expect(drawRun({ ...example }, '1-100')).toEqual(ciRuns[99]);
});

test('CI’s explorer runs cover every allowed pair of settings with an approved promote or failback', () => {
  const allowed = new Set(listAllowedPairs());
  const moves = ciRuns.filter(({ acts }) => acts.some(isApprovedMoveAct));
  const met = new Set(moves.flatMap(({ setup }) => listPairs(setup)));
  expect([...allowed].filter((pair) => !met.has(pair))).toEqual([]);
  // Chance is a second opinion on what is allowed.
  expect(runs.flatMap(({ setup }) => listPairs(setup)).filter((pair) => !allowed.has(pair))).toEqual([]);
  expect(allowed).toContain('longDrain ownUndo');
  expect(allowed).not.toContain('database=none replica');
});

test('CI’s runs inject a fault during every kind of operation', () => {
  const faulted = ciRuns.flatMap(({ acts }) =>
    acts.flatMap(({ operation, troubles }, nth) => {
      const earlier = acts.slice(0, nth + 1);
      const hasFault = troubles.some(({ at, after_s }) => after_s === 0 && /^(?!before|ended|\d)/.test(`${at}`));
      if (!hasFault || earlier.some(({ people }) => people !== 'approve')) return [];
      if (operation !== 'move') return operation;
      return earlier.filter(isApprovedMoveAct).length % 2 === 1 ? 'promote' : 'failback';
    }),
  );
  expect(new Set(faulted)).toEqual(new Set([...OPERATION_KINDS.filter((kind) => kind !== SELF_TEST), 'live-drill']));
});

test('most simulated engineers respond within 3 minutes of being paged, and some never do', () => {
  const reactions = runs.filter(isPartialOutage).map(({ acts }) => acts[0]?.react_min);
  expect(reactions.filter((minutes = Infinity) => minutes <= 3).length / reactions.length).toBeCloseTo(0.7, 1);
  expect(reactions).toContain(undefined);
});

test('some people are obedient, approve slowly, or decide after an hour', () => {
  const acts = runs.flatMap((run) => run.acts);
  expect(ciRuns.flatMap((run) => run.acts).map(({ people }) => people)).toContain('obey');
  expect(new Set(acts.map(({ approve_min }) => approve_min))).toEqual(new Set([0, 1, 2, 3, 4, 5]));
  expect(acts.map(({ notice_min }) => notice_min)).toContain(60);
});

test.each([
  [['replica', 'tasks-do-not-start', 'home-wakes', 'people=obey']],
  [['replica', 'tasks-do-not-start', 'home-wakes', 'home-apis-silent']],
  [['records-refused', 'people=hesitate']],
  [['submit_min=8']],
])('the generator draws stuck moves with a returning home, and old dialogs: %j', (features) => {
  expect(drawRuns(example, '1', 1, features)).toHaveLength(1);
});

test('CI’s runs crash the steps of a rescue whose people leave, also while home returns', () => {
  const rescues = ciRuns
    .flatMap(({ acts }) => acts)
    .filter(({ isDisaster, people }) => isDisaster && people === 'leave');
  expect(rescues.flatMap(({ troubles }) => troubles.map(({ what }) => what))).toEqual(
    expect.arrayContaining(['functions-throttled', 'kms-fails', 'home-wakes']),
  );
});

test('a broken release is rolled back before the request, while it is open, and after its approval', () => {
  const troubles = runs.flatMap(({ acts }) => acts).flatMap((act) => act.troubles);
  expect(troubles.filter(({ what }) => what === 'release-rolled-back').map(({ at }) => at)).toEqual(
    expect.arrayContaining(['before', 'asked', 'preflight', 'promote-database', expect.any(Number)]),
  );
});

test('a page breaks in either region, before planned moves and rescues, but in none of CI’s runs', () => {
  const listDraws = (some: readonly Run[]) =>
    some
      .flatMap(({ acts }) => acts)
      .flatMap(({ isDisaster, troubles }) => troubles.map(({ what }) => `${what}${isDisaster ? ' in a rescue' : ''}`))
      .filter((what) => /^(home|standby)-page-/.test(what));
  expect(listDraws(runs)).toEqual(
    expect.arrayContaining(['standby-page-500', 'standby-page-500 in a rescue', 'standby-page-hangs', 'home-page-500']),
  );
  expect(listDraws(ciRuns)).toEqual([]);
});

test('about a tenth of the runs fail a group back by waves, with each thing that may happen on the way', () => {
  const waveRuns = runs.filter(({ acts }) => acts.some(({ isByWaves }) => isByWaves));
  expect(waveRuns.length / runs.length).toBeCloseTo(0.1, 1);
  expect(ciRuns.filter((run) => waveRuns.includes(run))).toEqual([]);

  const wanted = [
    ['group=shop-first'],
    ['group=shop-last', 'home-lost'],
    ['partner', 'home-lost'],
    ['partner', 'sharesTable', 'counter'],
    ['partner', 'abort'],
    ['partner', 'people=abort'],
    ['partner', 'abort-at-no-return'],
    ['partner', 'dissent=declines-preparation'],
    ['group=one-wave', 'dissent=declines-move'],
    ['partner', 'twoTeams', 'dissent=late'],
    ['group=one-wave', 'twoTeams', 'dissent=late'],
  ];
  const drawn = waveRuns.map(listFeatures);
  expect(wanted.filter((all) => !drawn.some((features) => all.every((one) => features.includes(one))))).toEqual([]);
});

test('about half of the generated runs are partial outages', () => {
  expect(runs.filter(isPartialOutage).length / runs.length).toBeCloseTo(0.5, 1);
});

test('about a fifth of the runs with tasks have further entrances, and none of CI’s', () => {
  expect(entranceRuns.length / (runs.length - lambdaRuns.length)).toBeCloseTo(0.2, 1);
  expect(ciRuns.filter((run) => entranceRuns.includes(run))).toEqual([]);
});

test('functions meet tables, replicas and faults of Lambda’s API, in none of CI’s runs', () => {
  expect(lambdaRuns.length / runs.length).toBeCloseTo(0.1, 1);
  expect(ciRuns.filter((run) => lambdaRuns.includes(run))).toEqual([]);

  const wanted = [
    ['store=table', 'counter=busy'],
    ['replica', 'isDisaster=true'],
    ['lambda-api-fails'],
    ['provisioned=alias'],
    ['armed'],
  ];
  const drawn = lambdaRuns.map(listFeatures);
  expect(wanted.filter((all) => !drawn.some((features) => all.every((one) => features.includes(one))))).toEqual([]);
});

test('the run generator covers every value of every setting and every random fault', () => {
  const missing = Object.entries(SETTINGS).flatMap(([key, { values }]) =>
    values.flatMap((value) =>
      runs.some(({ setup }) => (setup[key] ?? values[0]) === value) ? [] : `${key}: ${value}`,
    ),
  );
  expect(missing).toEqual([]);
  const drawn = new Set(runs.flatMap(({ acts }) => acts.flatMap(({ troubles }) => troubles.map(({ what }) => what))));
  // A trouble that needs a rare setting comes about twice in 2,000 runs, so it may first come later.
  for (const what of Object.keys(TROUBLES).filter((one) => !drawn.has(one) && !(one in WRITTEN_TROUBLES)))
    if (drawRuns(example, '1', 1, [what]).length > 0) drawn.add(what);
  expect([...drawn, ...Object.keys(WRITTEN_TROUBLES)].sort()).toEqual(Object.keys(TROUBLES).sort());
});

test('drawRuns returns only runs that have all the requested features', () => {
  const wanted = runs.filter(
    ({ setup, acts }) => setup['fence'] && setup['traffic'] === 'arc' && acts.some(({ people }) => people === 'abort'),
  );
  expect(drawRuns(example, '1', 3, ['fence', 'traffic=arc', 'people=abort'])).toEqual(wanted.slice(0, 3));
  expect(JSON.stringify(drawRuns(example, '1', 1, ['ecs-silent']))).toContain('ecs-silent');
});

test('the explorer generates valid configurations', () => {
  const sample = [...entranceRuns, ...teamRuns, ...lambdaRuns].filter((_, nth) => nth % 5 === 0);
  // CI's runs have every allowed pair of settings.
  for (const { seed, setup } of [...ciRuns, ...sample]) {
    const text = stringify(unbindSwitchFunctions(withoutApplicationNames(configOf(example, setup))), {
      aliasDuplicateObjects: false,
    });
    expect(requireValidConfig(parseConfig(text), seed).applications).toHaveProperty('shop');
  }
});

test('a drafted fence names a listener in the application’s account', () => {
  const { shop } = configOf(example, { anotherAccount: true, replica: 'mariadb', draftedFence: true }).applications;
  expect(shop?.fence?.listeners).toEqual([expect.stringContaining(`:${shop?.account?.id}:`)]);
});

test('a partner’s health check needs the writer only if its own key says so', () => {
  const setup = { database: 'cluster', partner: 'second-database', needsWriter: 'yes' };
  expect(configOf(example, setup).applications['blog']?.verify.needsWriter).toBeUndefined();
  expect(buildSeedChanges(setup).healthNeedsWriter).toBeUndefined();
});

test('the explorer does not vary a user’s own configuration file', () => {
  const own = { ...example, application: 'blog', isOwn: true };
  for (const { setup } of draw(1, 50, own)) {
    expect(configOf(own, setup)).toBe(example.config);
    expect(Object.keys(setup).filter((key) => SETTINGS[key]?.configure !== undefined)).toEqual([]);
  }
});

test('a printed run parses back to the same run', () => {
  for (const run of runs.slice(0, 50)) expect(parseRun(JSON.parse(JSON.stringify(compactRun(run))))).toEqual(run);
});

test.each([
  [{ seed: '1', acts: [] }, /^acts: /],
  [{ seed: '1', acts: [{ troubles: [{ what: 'meteor' }] }] }, /^acts\.0\.troubles\.0\.what: .*home-lost/],
  [{ seed: '1', setup: { database: 'oracle' }, acts: [{}] }, /^setup\.database: "oracle" is none of .*"none"/],
  [null, /^the run: /],
])('%j is rejected as an invalid run', (value, why) => {
  expect(parseRun(value)).toMatch(why);
});

test('shrinking keeps only what the failure needs', async () => {
  const run = parseRun({
    seed: '1',
    setup: { database: 'none', fence: true, drains: true },
    acts: [
      { people: 'late' },
      { isDisaster: true, rest_min: 14, troubles: [{ what: 'ecs-silent', after_s: 90 }, { what: 'home-lost' }] },
      {},
    ],
  }) as Run;
  const fails = async ({ setup, acts }: Run) =>
    setup['fence'] === true && acts.some(({ troubles }) => troubles.some(({ what }) => what === 'ecs-silent'));
  expect(compactRun(await shrinkRun(run, fails))).toEqual({
    seed: '1',
    setup: { fence: true },
    acts: [{ troubles: [{ what: 'ecs-silent' }] }],
  });
});
