import type { Adjustments } from '../aws/changes.ts';
import type { ApplicationConfig, Config } from '../base/config/schema.ts';
import { getMode, mayRun } from '../base/mode.ts';
import type { Operation } from './operation.ts';
import type { DesiredSetting } from './undo.ts';

/** Returns whether the mode of `app` forbids an operation, which has then begun under a higher one. */
export const isWithheldByMode = ({ plan }: Operation, app: ApplicationConfig | undefined): boolean =>
  !mayRun(app, plan.kind);

/** Returns why the deployed mode lets an operation change nothing more, or undefined if it may go on. */
export function findWithheldReason(operation: Operation, { applications }: Config): string | undefined {
  const app = applications[operation.application];
  return isWithheldByMode(operation, app)
    ? `a deployment has lowered ${operation.application} to mode: ${getMode(app)}`
    : undefined;
}

/** Returns a rollback that leaves every setting to people, or undefined if the deployed mode allows the real one. */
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

/** The deploy check's event redraws an operation's message before the function that draws it has the new mode. */
export function withRecordedMode(
  app: ApplicationConfig | undefined,
  { home }: Operation,
): ApplicationConfig | undefined {
  return app === undefined || home.isAbandoned === undefined
    ? app
    : { ...app, mode: home.isAbandoned ? 'observe' : 'move' };
}
