import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { listServicesOfKind } from '../../../core/compute/rules.ts';
import { restartsTasks } from '../../../core/config/task-restart.ts';
import type { Trouble } from '../stage.ts';

/** Returns the repositories of the standby's services with idle tasks. A service without tasks has pinned no digest. */
const listPinnedRepositories = (config: ApplicationConfig): string[] =>
  listServicesOfKind(config, 'ecs').flatMap(({ idle, standby }) => (idle.desired > 0 ? standby.service : []));

/** A tag moves, and a lifecycle rule deletes the digest that the standby starts. Later, people push that image again. */
export const DIGEST_DELETED: Trouble = {
  // A restart would resolve the tag again, and so end the fault early.
  fits: (config) => !restartsTasks(config) && listPinnedRepositories(config).length > 0,
  hinders: ['capacity'],
  begin: ({ app: { config, services } }) => {
    const names = listPinnedRepositories(config);
    for (const name of names) services.ecr.seedImage(config.standby, name, '1', 'sha256:newer');
    return () => {
      for (const name of names) services.ecr.pushImage(config.standby, name, '1', `sha256:${name}`);
    };
  },
};
