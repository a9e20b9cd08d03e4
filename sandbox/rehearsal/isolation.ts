import { getHostToResolve } from '../../core/aws/alias.ts';
import type { Operation } from '../../core/operation/operation.ts';
import type { IsolateData } from '../../core/steps/isolate/definition.ts';
import { findIsolationResult } from '../../core/steps/isolate/result.ts';
import { outage } from '../application/user.ts';
import type { RunningApplication } from '../world/applications.ts';
import type { World } from '../world/world.ts';
import { round } from './measure.ts';

export interface IsolationResult extends IsolateData {
  /** How long users' writes truly failed from the start of the step until the operation's end. Muster cannot measure it. */
  readonly failed_s: number;
}

/** Measures a live drill's `isolate` step. Returns undefined if the plan does not isolate home. */
export function measureIsolation(
  world: World,
  { application, config }: RunningApplication,
  operation: Operation | undefined,
): IsolationResult | undefined {
  const result = operation && findIsolationResult(operation)?.result;
  if (result === undefined) return undefined;
  const until_ms = Date.parse(operation?.ended?.at ?? '') || world.clock.now_ms();
  const after_ms = Date.parse(operation?.steps.get('isolate')?.startedAt ?? '') || until_ms;
  const user = { application, host: getHostToResolve(config), resolve: world.route53.resolverAnswer };
  const failed_s = config.verify.resolvers.map((resolver) => outage(user, { resolver, after_ms, until_ms }).total_s);
  return { result, failed_s: round(Math.max(...failed_s)) };
}
