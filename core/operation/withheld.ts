import type { Adjustments } from '../aws/changes.ts';
import type { ApplicationConfig, Config } from '../base/config/schema.ts';
import { getMode, mayRun } from '../base/mode.ts';
import type { Operation } from './operation.ts';
import type { DesiredSetting } from './undo.ts';

/**
 * Returns whether the application's current mode forbids the operation. That happens if the mode was lowered after its
 * start.
 */
export const isWithheldByMode = ({ plan }: Operation, app: ApplicationConfig | undefined): boolean =>
  !mayRun(app, plan.kind);

/** Returns why the deployed `mode` forbids further changes by the operation, or undefined if it may continue. */
export function findWithheldReason(operation: Operation, { applications }: Config): string | undefined {
  const app = applications[operation.application];
  return isWithheldByMode(operation, app)
    ? `a deployment has lowered ${operation.application} to mode: ${getMode(app)}`
    : undefined;
}

/**
 * If the deployed mode forbids changes, returns a rollback result that leaves every setting to people. Otherwise
 * returns undefined.
 */
export function findWithheldRollback(
  operation: Operation,
  config: Config,
  settings: readonly DesiredSetting[],
): Adjustments | undefined {
  const says = findWithheldReason(operation, config);
  if (says === undefined || settings.length === 0) return undefined;
  const why = { code: 'withheld', says } as const;
  return {
    done: [],
    left: settings.map(({ change: { resource, region, before } }) => ({ resource, region, value: before, why })),
  };
}

/**
 * Returns the application with the mode that the ledger recorded. The `mode-deployed` event updates the Slack message
 * before the rendering function has received the new configuration.
 */
export function withRecordedMode(
  app: ApplicationConfig | undefined,
  { home }: Operation,
): ApplicationConfig | undefined {
  return app === undefined || home.isAbandoned === undefined
    ? app
    : { ...app, mode: home.isAbandoned ? 'observe' : 'move' };
}
