import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { known } from '../../../../core/base/observed.ts';
import { evaluateReadiness } from '../../../../core/evidence/verdict/verdict.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { NO_FINDINGS } from '../../../../core/plan/assessment/watch-findings.ts';
import { formatCrossedId } from '../../../../core/plan/standby-jobs.ts';
import { CONSUMER_PREFIX, TASK_PREFIX } from '../../../../core/plan/unlisted-work.ts';
import { getShop, timeAt } from '../../fixture.ts';
import { endedPromote, runningPromote } from '../../messages-world.ts';
import { buildPlacement, type PlacementScene, STANDBY } from '../../placements.ts';

const PAIR = { home: 'jobs-a', standby: 'jobs-b' };
const now = timeAt(0);

interface Scene {
  readonly app?: Partial<ApplicationConfig>;
  readonly placement?: PlacementScene;
  readonly operations?: readonly Operation[];
}

function findRefusedMove(id: string, { app, placement, operations = [] }: Scene = {}): string | undefined {
  const finding = { verdict: 'warn', id, what: id, fix: '', checks: [], since: now } as const;
  const records = known({ findings: NO_FINDINGS, readiness: { passed: [], findings: [finding], told: [] } });
  const evidence = { now, records, operations, placement: buildPlacement(placement) };
  return evaluateReadiness({ ...getShop(), queues: [PAIR], ...app }, evidence).plannedRefusal?.move;
}

const AWAY: Scene = { placement: { writer: STANDBY, dns: [STANDBY] }, operations: [endedPromote().operation()] };

test.each([
  ['standby-jobs jobs-a', undefined],
  [formatCrossedId(PAIR), 'failback'],
  ['unsafe-move twin-queues jobs-a', 'failback'],
  [`${CONSUMER_PREFIX}uuid mailer `, 'failback'],
  [`${TASK_PREFIX}mailer `, 'failback'],
])('the finding %s refuses only a move that can wait', (id, refusedAway) => {
  expect(findRefusedMove(id)).toBe('promote');
  expect(findRefusedMove(id, AWAY)).toBe(refusedAway);
  expect(findRefusedMove(id, { placement: { home: 'lost' } })).toBeUndefined();
  expect(findRefusedMove(id, { placement: { home: 'failing', users: 'failing' } })).toBeUndefined();
  expect(findRefusedMove(id, { operations: [runningPromote().operation()] })).toBeUndefined();
  expect(findRefusedMove(id, { app: { mode: 'drill' } })).toBeUndefined();
});

test('a finding that muster.yaml has solved since refuses nothing, and neither does another warning', () => {
  const readiness = { leaveOut: [], accept: [{ name: PAIR.home, why: 'they may run' }] };
  expect(findRefusedMove('standby-jobs jobs-a', { app: { readiness } })).toBeUndefined();
  expect(findRefusedMove(formatCrossedId(PAIR), { app: { queues: [] } })).toBeUndefined();
  for (const id of ['no-service', 'replays mailer', 'unlisted-queue mail/1'])
    expect(findRefusedMove(id)).toBeUndefined();
});
