import { PASS, type ReadinessCheck, warn } from '../../checks/check.ts';
import { isInPrivateEcr } from '../../compute/container-images.ts';
import { checkEachService } from '../../compute/read-containers.ts';

export const registriesCheck: ReadinessCheck = {
  id: 'registries',
  title: 'Images outside private ECR',
  why: 'The standby must pull its images to scale out, and another registry may fail together with home.',
  run: async (context) => {
    const { standby, readiness } = context.app;
    // A team that leaves out `images` has asked for no findings about its images.
    if (readiness?.leaveOut.some(({ check }) => check === 'images')) return [];
    return checkEachService(context, 'standby', async ({ containers }, service) =>
      containers
        .filter(({ image }) => image !== '')
        .map(({ name, image }) =>
          isInPrivateEcr(image)
            ? PASS
            : warn(
                `outside-ecr ${name} ${service.name}`,
                `${name === service.name ? name : `${name} of ${service.name}`} pulls ${image} from a registry that may fail together with home`,
                `copy it to private ECR in ${standby}, and name the copy there`,
              ),
        ),
    );
  },
};
