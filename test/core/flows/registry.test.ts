import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { KIND_TRAITS, OPERATION_KINDS, parseOperationKind } from '../../../core/base/kinds.ts';
import { getStepRules } from '../../../core/base/step-rules.ts';
import { listVisibleSteps } from '../../../core/flows/describe.ts';
import { getStepDefinition, listSteps, OPERATION_DEFINITIONS, STEP_DEFINITIONS } from '../../../core/flows/registry.ts';
import { listCapacityCalls } from '../../../core/plan/capacity/capacity-calls.ts';
import { buildPlanAndFacts, getShop } from '../fixture.ts';
import {
  ALL_STEPS,
  DRILL_STEPS,
  FAILBACK_STEPS,
  PROMOTE_STEPS,
  SELF_TEST_STEPS,
  SHOWN_STEPS,
  UNAPPROVED_STEPS,
  UNFENCE_STEPS,
} from '../step-ids.ts';

const idsOf = (steps: readonly { readonly id: string }[]): string[] => steps.map(({ id }) => id);

describe('the parts of every operation', () => {
  test('every kind of operation has a definition', () => {
    expect(OPERATION_KINDS).toEqual([
      'promote',
      'failback',
      'self-test',
      'unfence',
      'drill',
      'take-out',
      'put-back',
      'reprotect',
    ]);
    expect(Object.keys(OPERATION_DEFINITIONS).sort()).toEqual(OPERATION_KINDS.toSorted());
  });

  test('each kind of operation lists its steps in the expected order', () => {
    expect(idsOf(listSteps('promote'))).toEqual(PROMOTE_STEPS);
    expect(idsOf(listSteps('failback'))).toEqual(FAILBACK_STEPS);
    expect(idsOf(listSteps('self-test'))).toEqual(SELF_TEST_STEPS);
    expect(idsOf(listSteps('unfence'))).toEqual(UNFENCE_STEPS);
    expect(idsOf(listSteps('drill'))).toEqual(DRILL_STEPS);
    expect(idsOf(STEP_DEFINITIONS)).toEqual(ALL_STEPS);
  });

  test('an operation needs approval exactly when it has an approval step', () => {
    const asking = OPERATION_KINDS.filter((kind) => idsOf(listSteps(kind)).includes('request-approval'));
    expect(OPERATION_KINDS.filter((kind) => KIND_TRAITS[kind].needsApproval)).toEqual(asking);
  });

  test('each step definition includes the rules for its id', () => {
    for (const step of STEP_DEFINITIONS) expect(step).toMatchObject(getStepRules(step.id));
  });

  test('only the listed steps run before the approval', () => {
    expect(idsOf(STEP_DEFINITIONS.filter(({ runsWithoutApproval }) => runsWithoutApproval)).sort()).toEqual(
      [...UNAPPROVED_STEPS].sort(),
    );
  });

  test('a promote displays the expected steps', () => {
    expect(idsOf(listVisibleSteps('promote'))).toEqual(SHOWN_STEPS);
  });

  test('the database promotion and preflight cannot be skipped', () => {
    const never = STEP_DEFINITIONS.filter(({ noSkipReason }) => noSkipReason !== undefined);
    expect(idsOf(never).sort()).toEqual([
      'await-sync',
      'delete-stale',
      'lift-fence',
      'preflight',
      'promote-database',
      'recreate-home',
      'set-rotation',
      'snapshot-stale',
      'unfence',
    ]);
  });

  test('approval and closing steps are retried after a crash; all other steps pause', () => {
    const again = STEP_DEFINITIONS.filter(({ afterCrash }) => afterCrash === 'call-again');
    expect(idsOf(again).sort()).toEqual([
      'clean-up',
      'close',
      'confirm',
      'read-approval',
      'report',
      'request-approval',
    ]);
  });

  test('only the expected steps are rolled back when an operation ends early', () => {
    expect(idsOf(STEP_DEFINITIONS.filter(({ isRolledBack }) => isRolledBack))).toEqual([
      'prewarm',
      'fence',
      'set-switches',
      'own-capacity',
      'scale-out',
      'stop-writes',
      'early-traffic',
      'switch-workers',
      'switch-listener',
      'test-record',
      'scale-test',
    ]);
  });

  test('the id of an operation begins with its kind', () => {
    expect(parseOperationKind('promote-shop-20261120-2314-7f3a')).toBe('promote');
    expect(parseOperationKind('drop-table')).toBeUndefined();
  });
});

describe('the description of a step in a plan', () => {
  const app = getShop();
  const { plan } = buildPlanAndFacts('healthy');
  const lost = buildPlanAndFacts('lost');
  const does = (id: Parameters<typeof getStepDefinition>[0], of = plan, on = app) =>
    getStepDefinition(id).describe(of, on);

  test('scaling and fencing steps do not apply to an application without services', () => {
    const bare = { ...app, services: [] };
    for (const id of ['prewarm', 'scale-out'] as const) {
      expect(does(id, plan, bare)).toEqual({ applies: false, why: 'the application has no services' });
    }
    expect(does('fence', lost.plan, bare)).toEqual({ applies: false, why: 'the application has no services' });
  });

  test('the pre-warm does not apply when every service is a worker', () => {
    const services = app.services.map((one) => (one.kind === 'ecs' ? { ...one, worker: true } : one));
    expect(does('prewarm', plan, { ...app, services })).toMatchObject({ applies: false });
  });

  test('the `fence` step stops non-worker services only in a forced move', () => {
    expect(does('fence', plan, { ...app, services: app.services.slice(0, 1) })).toMatchObject({ applies: false });
    expect(does('fence', lost.plan)).toMatchObject({
      applies: true,
      region: lost.plan.from,
      calls: listCapacityCalls(app.services),
    });
  });

  test('only the steps `promote-database` and `unfence` are marked irreversible', () => {
    const last = STEP_DEFINITIONS.filter((step) => {
      const described = step.describe(lost.plan, app);
      return described.applies && described.isIrreversible;
    });
    expect(idsOf(last)).toEqual(['promote-database', 'unfence']);
  });

  test('only preflight and steps with irreversible calls have permission to verify votes', () => {
    const steps = STEP_DEFINITIONS.filter(({ permissions }) => permissions.includes('verify-votes'));
    expect(idsOf(steps)).toEqual(['preflight', 'promote-database', 'delete-stale', 'unfence', 'set-rotation']);
    const calling = STEP_DEFINITIONS.filter(({ id, ownStepPoint: point }) =>
      /noReturn: true|destroysResource: true|needsVerifiedVotes: true/.test(
        readFileSync(
          new URL(`../../../lambdas/steps/${point === undefined ? id : 'own'}/step.ts`, import.meta.url),
          'utf8',
        ),
      ),
    );
    expect(idsOf(calling)).toEqual(idsOf(steps));
  });
});
