import { servesBoth } from '../../core/base/config/serves.ts';
import { mayMove } from '../../core/base/mode.ts';
import type { StreamKind } from '../../core/base/streams.ts';
import type { DeploymentTarget } from '../deployment-target.ts';

/** Returns the `placement` stream if an application is below `mode: move`. Only that stream shows a move made by hand. */
export const listStreamsBelowMove = ({ allAccountsConfig }: DeploymentTarget): readonly StreamKind[] =>
  Object.values(allAccountsConfig.applications).every(mayMove) ? [] : ['placement'];

/** Reminders also read the `placement` stream with `serves: both`, because it shows a standby taken out by hand. */
export const listStreamsForReminders = (deployment: DeploymentTarget): readonly StreamKind[] =>
  Object.values(deployment.scopedConfig.applications).some(servesBoth)
    ? ['placement']
    : listStreamsBelowMove(deployment);
