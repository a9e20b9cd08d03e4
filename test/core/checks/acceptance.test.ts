import { expect, test } from 'vitest';
import { runReadinessChecks } from '../../../cli/doctor/checks.ts';
import { hashFnv1a } from '../../../core/base/config/stamp.ts';
import { formatAcceptName } from '../../../core/checks/acceptance.ts';
import { type CheckOutcome, fail, skip, warn } from '../../../core/checks/check.ts';
import { runChecks } from '../../../core/checks/run.ts';
import { formatLockoutId, markDeployment } from '../../../core/checks/withheld-deployments.ts';
import { EMPTY_READINESS, listStandbyFindings, type Readiness } from '../../../core/events/readiness.ts';
import { CROSSED_PREFIX } from '../../../core/plan/standby-jobs.ts';
import { findReadinessChanges, markChangesNotified } from '../../../core/readiness/changes.ts';
import { acceptedFindingsCheck } from '../../../core/readiness/checks/accepted-findings.ts';
import { formatReadiness } from '../../../core/readiness/readiness-message.ts';
import { applyCheckResults } from '../../../core/readiness/ready.ts';
import { findHoldingFinding } from '../../../core/watch/armed/holding-findings.ts';
import { getShop } from '../fixture.ts';

const NOW = '2027-01-08T12:00:00.000Z';
const ID = 'scheme missing the load balancer shop: a, b';
const toName = (verdict: string, id = ID): string => formatAcceptName({ verdict, id }, 'load-balancers') ?? '';
const FAILURE = fail(ID, 'it differs', 'change it');

async function run(outcome: CheckOutcome, names: readonly string[], earlier = EMPTY_READINESS): Promise<Readiness> {
  const app = { ...getShop(), readiness: { leaveOut: [], accept: names.map((name) => ({ name, why: 'agreed' })) } };
  const check = { id: 'load-balancers', title: '', why: '', run: async () => [outcome] } as const;
  const context = { appName: 'shop', app, fleet: {}, read: () => expect.unreachable(), now: NOW };
  const [own, ofNames] = await runChecks([check, acceptedFindingsCheck], context);
  const results = [
    ['load-balancers', own?.outcomes ?? []],
    ['accepted-findings', ofNames?.outcomes ?? []],
  ] as const;
  return applyCheckResults(earlier, new Map(results), NOW, NOW);
}

test.each(['fail', 'warn', 'unknown'] as const)(
  'a finding with the verdict %s is accepted by its name',
  async (verdict) => {
    const state = await run({ verdict, id: ID, what: 'it differs', fix: 'change it' }, [toName(verdict)]);
    expect(listStandbyFindings(state)).toEqual([]);
    expect(findHoldingFinding(getShop(), state.findings)).toBeUndefined();
    expect(state.notChecked).toEqual([expect.stringMatching(/^load-balancers\/[a-f\d]{8} \(accepted: agreed\)$/)]);
  },
);

test('an accepted warning hides no failure, but an accepted failure may become a warning', async () => {
  expect(findHoldingFinding(getShop(), (await run(FAILURE, [toName('warn')])).findings)?.id).toBe(ID);
  expect(listStandbyFindings(await run(warn(ID, 'it differs', 'change it'), [toName('fail')]))).toEqual([]);
});

test.each([
  ['sees it', FAILURE],
  ['cannot look', skip('')],
])('an open finding is accepted while its check %s, and is not called solved', async (_, outcome) => {
  const found = await run(FAILURE, []);
  const told = markChangesNotified(found, findReadinessChanges(found, [], NOW));
  expect(told.told).toHaveLength(1);

  const state = await run(outcome, [toName('fail')], told);
  expect([listStandbyFindings(state), state.told]).toEqual([[], []]);
});

test.each([
  'home-database restored',
  'replays indexer',
  `${CROSSED_PREFIX}a/b`,
  'not-movable',
  'not-movable regional-names',
  'not-inverted abc',
  'not-calculated abc',
  'private-zone',
  'standby-write',
])('moves obey the finding "%s", so it offers no code, and an earlier one settles nothing', async (id) => {
  const finding = fail(id, 'unsafe', 'change it');
  const code = `load-balancers/${hashFnv1a(`fail ${id}`)}`;
  const state = await run(finding, [code]);

  expect(listStandbyFindings(state)).toMatchObject([{ id, verdict: 'fail' }, { id: `unused-accept ${code} ` }]);
  const verdict = { answer: 'not-ready', reasons: [], notChecked: [] } as const;
  const application = { name: 'shop', app: getShop(), state, allFindings: state.findings, verdict, history: [] };
  expect(formatReadiness([application], NOW, NOW)).toMatch(/unsafe.*\(Check: load-balancers\.\)(?! Name)/s);
  expect(await runDoctor([finding], code)).toMatch(/\(Check: load-balancers\.\)(?! Name)/);
});

test('a further entrance that Muster cannot move has a code, because moves go on without it', async () => {
  const finding = {
    verdict: 'fail',
    id: 'not-movable for api.example.com',
    entrance: 'api.example.com',
    what: '',
    fix: '',
  } as const;
  expect((await run(finding, [formatAcceptName(finding, 'load-balancers') ?? ''])).findings).toMatchObject([
    { isSettled: true },
  ]);
});

const ARMED = { veto_s: 120, maxLoss_s: 300 };
const UNCOPIED = fail('home-database restored', 'not copied', 'change it');

async function runDoctor(outcomes: readonly CheckOutcome[], name: string): Promise<string> {
  const app = { ...getShop(), armed: ARMED, readiness: { leaveOut: [], accept: [{ name, why: 'agreed' }] } };
  const check = { id: 'load-balancers', title: '', why: '', run: async () => outcomes } as const;
  const context = { appName: 'shop', app, fleet: {}, read: () => expect.unreachable(), now: NOW };
  return JSON.stringify(await runReadinessChecks('shop', context, [check]));
}

test('readiness and doctor say that a finding without a code still holds an armed promote', async () => {
  const name = `load-balancers/${hashFnv1a('fail home-database restored')}`;
  const application = {
    name: 'shop',
    app: { ...getShop(), armed: ARMED },
    state: EMPTY_READINESS,
    allFindings: (await run(UNCOPIED, [name])).findings,
    verdict: { answer: 'ready', reasons: [], notChecked: [] },
    history: [],
  } as const;

  expect(formatReadiness([application], NOW, NOW)).toContain('would not promote by itself');
  expect(await runDoctor([UNCOPIED], name)).toContain('would not promote by itself');
});

test('doctor advises no deployment while an accepted finding shows a lockout', async () => {
  const id = formatLockoutId('us-west-2', 'password');
  const outcomes = [warn(id, 'it differs', 'change it'), markDeployment('us-west-2', FAILURE)];
  expect(await runDoctor(outcomes, toName('warn', id))).toContain('change nothing yet');
});
