import type { OwnStepEvent } from '../aws/changes.ts';
import type { OwnStepConfig, OwnStepPoint } from '../base/config/own-steps.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { KIND_TRAITS, type OperationKind } from '../base/kinds.ts';

/** Returns the custom step (`steps` in muster.yaml) at this point of the operation, or undefined if it has none. */
export function findOwnStep(
  point: OwnStepPoint,
  app: Pick<ApplicationConfig, 'steps'> | undefined,
  { kind }: { readonly kind: OperationKind },
): OwnStepConfig | undefined {
  const step = app?.steps?.[point];
  return step?.on.some((stepKind) => stepKind === kind) ? step : undefined;
}

/** Returns the regions in which a team's own step runs: the target region of each operation kind in its `on`. */
export const listOwnStepRegions = (
  { on: operationKinds }: OwnStepConfig,
  app: ApplicationConfig,
): readonly string[] => [...new Set(operationKinds.map((kind) => app[KIND_TRAITS[kind].sides.to]))];

/** Returns the event that the team's function gets. Teams rely on it: a changed meaning needs a new version. */
export const buildOwnStepEvent = (
  operationId: string,
  point: OwnStepPoint,
  {
    application,
    kind,
    from,
    to,
    forced,
    drill,
  }: Pick<OwnStepEvent, 'application' | 'kind' | 'from' | 'to' | 'forced'> & { readonly drill?: unknown },
): OwnStepEvent => ({
  version: 1,
  do: 'run',
  operation: operationId,
  application,
  point,
  kind,
  from,
  to,
  forced,
  drill: drill !== undefined,
});
