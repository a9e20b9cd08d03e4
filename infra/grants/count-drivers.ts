import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Side } from '../../core/base/side.ts';
import { buildArn } from '../deployment-target.ts';
import type { ComputeGrantBuilder, ComputeGrants } from './compute.ts';
import { collectFromSides, grantIfAnyResource } from './grant.ts';

type ListFunctionNames = (app: ApplicationConfig, verb: 'observe' | 'set') => readonly string[];

/**
 * Returns the grants for services that driver functions scale. IAM cannot restrict an invocation's payload, so a driver
 * has separate `observe` and `set` functions, and read-only roles may invoke only `observe`.
 */
export function createCountDriverGrants(
  sidNoun: string,
  listFunctionNames: ListFunctionNames,
  wildcard: { readonly wildcardReason?: string } = {},
): ComputeGrants {
  const allow =
    (sidVerb: 'See' | 'Find' | 'Set', action: string, verb: 'observe' | 'set'): ComputeGrantBuilder =>
    (deployment, sides) =>
      grantIfAnyResource({
        sid: `${sidVerb}${sidNoun}`,
        actions: [action],
        isReadOnly: sidVerb !== 'Set',
        resources: collectFromSides(deployment, sides, (app, side: Side) =>
          listFunctionNames(app, verb).map((name) => buildArn('lambda', app[side], `function:${name}`)),
        ),
        ...wildcard,
      });
  const allowObserve = allow('See', 'lambda:InvokeFunction', 'observe');
  const allowFindSetter = allow('Find', 'lambda:GetFunctionConcurrency', 'set');
  return {
    readTargetGroups: null,
    readCounts: allowObserve,
    readStopping: null,
    readBounds: null,
    readActivities: null,
    readStartFailures: null,
    readScheduledActions: null,
    setCapacity: allow('Set', 'lambda:InvokeFunction', 'set'),
    setCapacityDependencies: null,
    suspendScaling: null,
    replaceTasks: null,
    check: (deployment, sides) => [...allowObserve(deployment, sides), ...allowFindSetter(deployment, sides)],
  };
}
