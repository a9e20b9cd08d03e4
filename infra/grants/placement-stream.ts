import { servesBoth } from '../../core/base/config/serves.ts';
import { mayMove } from '../../core/base/mode.ts';
import type { StreamKind } from '../../core/base/streams.ts';
import type { DeploymentTarget } from '../deployment-target.ts';

/** Only the watch's records show that people have moved an application by hand. */
export const listStreamsBelowMove = ({ allAccountsConfig }: DeploymentTarget): readonly StreamKind[] =>
  Object.values(allAccountsConfig.applications).every(mayMove) ? [] : ['placement'];

/** The watch's records also show a standby that people have taken out by hand. */
export const listStreamsForReminders = (deployment: DeploymentTarget): readonly StreamKind[] =>
  Object.values(deployment.scopedConfig.applications).some(servesBoth)
    ? ['placement']
    : listStreamsBelowMove(deployment);
