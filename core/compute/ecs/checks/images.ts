import * as v from 'valibot';
import { checkEach, fail, ignoreAbsent, PASS, type ReadAws, type ReadinessCheck, warn } from '../../../checks/check.ts';
import { firstItemSchema } from '../../../checks/response-schemas.ts';
import { IMAGES_CHECK } from '../../checks.ts';
import { listEcsServices } from './services.ts';
import { readContainers } from './tasks.ts';

/** `111122223333.dkr.ecr.us-west-2.amazonaws.com/shop/web:1.4`, or with `@sha256:...` */
const ECR_IMAGE_PATTERN =
  /^(\d{12})\.dkr\.ecr\.([a-z0-9-]+)\.amazonaws\.com(?:\.cn)?\/([^:@]+)(?::([^@]+))?(?:@(sha256:\w+))?$/;

/** Returns the digest of an image. Null if it is in no ECR registry, and undefined if it does not exist. */
async function readImageDigest(read: ReadAws, image: string): Promise<string | null | undefined> {
  const [, registryId, region, repositoryName, imageTag = 'latest', imageDigest] = ECR_IMAGE_PATTERN.exec(image) ?? [];
  if (registryId === undefined || region === undefined) return null;
  const imageIds = [imageDigest === undefined ? { imageTag } : { imageDigest }];
  const input = { registryId, repositoryName, imageIds };
  const schema = firstItemSchema('imageDetails', v.object({ imageDigest: v.string() }));
  return (await ignoreAbsent(read({ action: 'ecr:DescribeImages', region, input, schema })))?.imageDigest;
}

export const ecsImagesCheck: ReadinessCheck = {
  ...IMAGES_CHECK,
  run: ({ app, read }) =>
    checkEach(listEcsServices(app, ['standby']), async (service) => {
      const homeService = listEcsServices(app, ['home']).find(({ config }) => config.name === service.config.name);
      const standbyContainers = await readContainers(read, service);
      return checkEach(standbyContainers, async ({ name, image }) => {
        const digest = await readImageDigest(read, image);
        if (digest === null) return PASS;
        const replicateCommand = `aws ecr put-replication-configuration --region ${app.home} --replication-configuration file://...`;
        if (digest === undefined) return fail(`absent ${image}`, `the image ${image} does not exist`, replicateCommand);
        const homeContainer = (homeService === undefined ? [] : await readContainers(read, homeService)).find(
          (container) => container.name === name,
        );
        const homeDigest = homeContainer === undefined ? null : await readImageDigest(read, homeContainer.image);
        return homeDigest === null || homeDigest === digest
          ? PASS
          : warn(
              `differs ${name} ${service.id}`,
              `${name} of ${service.label} has another image than at home`,
              `deploy the same version to ${service.region}`,
            );
      });
    }),
};
