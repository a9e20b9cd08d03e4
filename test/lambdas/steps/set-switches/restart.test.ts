import { describe, expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { getMoveRules } from '../../../../core/data/kinds.ts';
import { findSkippedWork } from '../../../../core/flows/skipped-work.ts';
import { planRollback } from '../../../../core/operation/undo.ts';
import { findSwitchoverLossDoubt } from '../../../../core/steps/promote-database/loss-doubt.ts';
import { listSkippedServices } from '../../../../core/steps/scale-out/skipped.ts';
import { decideFenceStep } from '../../../../lambdas/steps/fence/step.ts';
import { scaleOut } from '../../../../lambdas/steps/scale-out/step.ts';
import { setSwitchesWithRestart as step } from '../../../../lambdas/steps/set-switches/restart.ts';
import { DATABASE_NAME } from '../../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import { withReplica } from '../../../../sandbox/world/databases.ts';
import { capacityAct } from '../../../core/acts.ts';
import { buildPlanAndFacts, HOME, observedService, STANDBY } from '../../../core/fixture.ts';
import { listDecidedActs, stepActing, stepDone } from '../fixture.ts';
import { callAcceptedAt } from '../promotion.ts';
import {
  buildPromotionContext,
  databaseCalledAt,
  type History,
  noted,
  type Planned,
  SHOP,
} from '../promotion-events.ts';

const APP: ApplicationConfig = { ...withReplica(SHOP), services: SHOP.services.slice(0, 1), switches: [DATABASE_NAME] };

function planReplica(verdict: 'healthy' | 'lost', method: 'switchover' | 'detach' | 'adopt'): Planned {
  const { plan, ...rest } = buildPlanAndFacts(verdict, { app: { ...APP, database: SHOP.database } });
  return { ...rest, plan: { ...plan, database: { ...plan.database, kind: 'rds-replica', method } } } as Planned;
}
const [PLANNED, FORCED] = [planReplica('healthy', 'switchover'), planReplica('lost', 'detach')];
const web = (count: number, region = STANDBY) =>
  observedService({ region, min: count, desired: count, running: count, healthy: count, max: 24 });
const [STOP, START] = [capacityAct('ecs web', STANDBY, [0, 0, 24]), capacityAct('ecs web', STANDBY, [6, 6, 24])];
const SILENCE = { ok: false, failure: { kind: 'silent', text: 'no answer' } } as const;

describe('the fence of a planned move that switches the database’s DNS name', () => {
  const decide = (home: number, target: number | 'silent') => {
    const seen = (count: number | 'silent', region: string) => ({
      listeners: [],
      workers: [],
      services: [count === 'silent' ? SILENCE : ({ ok: true, value: web(count, region) } as const)],
    });
    const context = buildPromotionContext(PLANNED, [stepDone('scale-out', 90)], 110, APP);
    return decideFenceStep({ ...seen(home, HOME), target: seen(target, STANDBY) }, context);
  };
  test('the fence ends only when both regions have stopped', () => {
    expect(listDecidedActs(decide(6, 6))).toEqual([STOP, capacityAct('ecs web', HOME, [0, 0, 24])]);
    expect(listDecidedActs(decide(0, 6))).toEqual([STOP]);
    expect(decide(0, 0)).toMatchObject({ do: 'done', data: { fence: 'fenced' } });
  });
  test('the fence keeps home running while the target region cannot be read', () => {
    expect(decide(6, 'silent')).toMatchObject({ do: 'wait', why: expect.stringContaining('users stay in us-east-1') });
  });
  test('a rollback restores the target’s task count when both regions serve users', () => {
    const app = { ...APP, serves: 'both' } as const;
    const [before, after] = [3, 0].map((count) => ({ min: count, desired: count, max: 24 }));
    const change = { resource: { kind: 'ecs', name: 'web' }, region: STANDBY, before, after } as const;
    const { operation } = buildPromotionContext(PLANNED, [stepActing('fence', STOP, 105, change)], 110, app);
    expect(planRollback(operation, app)).toMatchObject([{ role: 'active', change: { before } }]);
  });
});

describe('the tasks of the target', () => {
  const CALL = getMoveRules(FORCED.plan).call?.act ?? expect.unreachable();
  const ACCEPTED = [databaseCalledAt(CALL, 100), callAcceptedAt(CALL, 101)];
  const seen = (isSet: boolean, seconds: number) => noted({ kind: 'switch-seen', name: 'db', isSet }, seconds);
  const released = (...unstopped: string[]) => noted({ kind: 'target-released', unstopped }, 200);
  const SET = [...ACCEPTED, seen(true, 105)];
  const TRIED = [...SET, stepActing('set-switches', STOP, 106)];

  function arrange(events: History, count: number | 'silent', seconds: number, app = APP) {
    const context = buildPromotionContext(FORCED, events, seconds, app);
    const readings = [
      { config: DATABASE_NAME, result: { ok: true, value: { leadsTo: [STANDBY], settle_s: 90 } } },
    ] as const;
    const services = [count === 'silent' ? unknown('no answer') : known(web(count))];
    return [
      { readings, services },
      { ...context, state: context.operation.steps.get('set-switches') },
    ] as const;
  }
  const LATE = { ...APP, restartTasks: true };
  test.each<[string, Parameters<typeof arrange>, (readonly string[])?]>([
    ['do not start before the database’s DNS change has propagated', [SET, 0, 194]],
    ['may start once the database’s DNS change has propagated', [SET, 0, 195], []],
    ['do not start while older tasks still run', [TRIED, 6, 234]],
    ['may start when older tasks do not stop in time', [TRIED, 6, 235], ['web']],
    ['may start when ECS stays unreadable past the time limit', [SET, 'silent', 235], ['web']],
    ['do not start before an attempt to stop older tasks', [SET, 6, 900]],
    ['do not start during the promotion with `restartTasks`', [SET, 0, 300, LATE]],
    [
      'do not start during the promotion with `needsWriter`',
      [SET, 0, 300, { ...APP, verify: { ...APP.verify, needsWriter: true } }],
    ],
    [
      'may start after the promotion with `restartTasks`',
      [[...SET, stepDone('promote-database', 290)], 0, 300, LATE],
      [],
    ],
  ])('the target region’s tasks %s', (_, moment, unstopped = undefined) => {
    const expected = unstopped === undefined ? [] : [{ data: { note: { kind: 'target-released', unstopped } } }];
    expect(step.listEventsToRecord?.(...arrange(...moment))).toMatchObject(expected);
  });

  test('restarts the target’s tasks each time the database’s DNS name is switched', () => {
    expect(listDecidedActs(step.decide(...arrange(SET, 6, 110)))).toEqual([STOP]);
    expect(listDecidedActs(step.decide(...arrange([...TRIED, released()], 0, 201)))).toEqual([START]);
    const setBack = [...TRIED, released(), seen(false, 210), seen(true, 215)];
    expect(listDecidedActs(step.decide(...arrange(setBack, 6, 216)))).toEqual([STOP]);
  });

  test('stops the target’s tasks while Route 53 is unreachable', () => {
    const decide = (events: History) => {
      const [{ services }, context] = arrange(events, 6, 110);
      return step.decide({ readings: [{ config: DATABASE_NAME, result: SILENCE }], services }, context);
    };
    expect(listDecidedActs(decide(ACCEPTED))).toEqual([STOP]);
    expect(decide([...ACCEPTED, stepActing('set-switches', STOP, 106)])).toMatchObject({ waitsFor: 'route53-api' });
  });

  test('lists the restart as manual work when the target’s tasks did not stop', () => {
    expect(
      step.decide(...arrange([...TRIED, released('web'), stepDone('promote-database', 230)], 6, 240)),
    ).toMatchObject({
      outcome: 'unconfirmed',
    });
    const [, { operation }] = arrange([...TRIED, stepDone('set-switches', 240, 'unconfirmed')], 6, 250);
    expect(findSkippedWork(operation).byHand).toContain(`the restart of the tasks in ${STANDBY}`);
  });

  test('scale-out and the reconciler start no target tasks until set-switches has ended', () => {
    const [{ services }, context] = arrange(SET, 0, 110);
    expect(scaleOut.decide(services, context)).toMatchObject({ outcome: 'not-needed' });
    const listLate = (skipped: 'scale-out' | 'set-switches') =>
      listSkippedServices(arrange([...SET, stepDone(skipped, 120, 'skipped')], 0, 130)[1].operation).map(
        ({ name }) => name,
      );
    expect([listLate('scale-out'), listLate('set-switches')]).toEqual([[], ['web']]);
  });

  test('scale-out starts the target’s tasks when the database had already moved', () => {
    const context = buildPromotionContext(
      planReplica('lost', 'adopt'),
      [stepDone('promote-database', 105, 'adopted')],
      110,
      APP,
    );
    expect(listDecidedActs(scaleOut.decide([known(web(1))], context))).toEqual([START]);
  });
});

test('a planned move claims zero loss only if the target stayed stopped until DNS settled', () => {
  const change = {
    resource: { kind: 'ecs', name: 'web' },
    region: STANDBY,
    before: { desired: 1 },
    after: {},
  } as const;
  const events = [
    stepActing('set-switches', START, 200, change),
    stepActing('set-switches', STOP, 200, change),
    stepDone('set-switches', 200, 'skipped'),
  ];
  const doubt = expect.stringContaining('through a switch');
  expect(
    events.map((event) => findSwitchoverLossDoubt(buildPromotionContext(PLANNED, [event], 210, APP).operation)),
  ).toEqual([undefined, doubt, doubt]);
});
