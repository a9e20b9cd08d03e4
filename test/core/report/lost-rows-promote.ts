import { expect } from 'vitest';
import type { DatabaseConfig } from '../../../core/base/config/schema.ts';
import type { RecordedAct } from '../../../core/operation/folds/recorded-acts.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import type { PromoteDatabaseData } from '../../../core/steps/promote-database/definition.ts';
import { endedPromote } from '../messages-world.ts';

export interface PromoteSetup {
  readonly data?: Partial<PromoteDatabaseData>;
  readonly database?: { readonly kind?: DatabaseConfig['kind']; readonly home?: string; readonly standby?: string };
  readonly call?: Partial<RecordedAct>;
  readonly endedAt?: string;
}

/** Returns a forced promote of PostgreSQL that has ended. */
export function buildPromote({
  data,
  database,
  call,
  endedAt = '2026-11-20T23:18:00.123Z',
}: PromoteSetup = {}): Operation {
  const operation = endedPromote().operation();
  const { request, steps } = operation;
  const app = request.terms.app ?? expect.unreachable();
  const result = {
    by: 'failover' as const,
    copiedUntil: '2026-11-20T23:13:00.900Z',
    why: '',
    engine: 'aurora-postgresql',
    ...data,
  };
  const act = { kind: 'move-writer', method: result.by, globalCluster: 'shop', target: 'arn' };
  const acts = result.by === null ? [] : [{ act, at: '2026-11-20T23:15:30.700Z', ...call } as RecordedAct];
  const step = steps.get('promote-database') ?? expect.unreachable();
  const changedApp = { ...app, database: { ...app.database, ...database } as DatabaseConfig };
  return {
    ...operation,
    request: { ...request, terms: { ...request.terms, app: changedApp } },
    steps: new Map(steps).set('promote-database', { ...step, data: JSON.parse(JSON.stringify(result)), acts, endedAt }),
  };
}
