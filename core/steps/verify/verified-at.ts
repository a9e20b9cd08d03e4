import { findLastEntranceCheck } from '../../operation/entrances.ts';
import type { Operation } from '../../operation/operation.ts';
import { getStepData } from '../../runner/step-data.ts';
import { verify } from './definition.ts';

/**
 * Returns when the move's own checks last found users served, or undefined. This overrules older observations. It
 * prefers the test write's time to the end of `verify`, which may wait a long time for an API after the write.
 */
export function getVerifiedAt(operation: Operation): string | undefined {
  const [verifyStep, isolateStep] = [operation.steps.get('verify'), operation.steps.get('isolate')];
  if (verifyStep?.outcome !== 'done' || isUnverifiable(operation)) return undefined;
  // `isolate` records data only after the same checks have passed again.
  if (isolateStep?.data !== undefined) return isolateStep.endedAt ?? '';
  // The test write shows only the main entrance, and a further one has passed later.
  if (findLastEntranceCheck(operation) !== undefined) return verifyStep.endedAt ?? '';
  return getStepData(operation, verify)?.writtenAt ?? verifyStep.endedAt ?? '';
}

/**
 * Returns whether `verify` has ended without any request that passed, because the application's public host name blocks
 * Muster's probes.
 */
export function isUnverifiable(operation: Pick<Operation, 'steps'>): boolean {
  const data = getStepData(operation, verify);
  return data?.isClosed === true && data.writtenAt === null;
}
