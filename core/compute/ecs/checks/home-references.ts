import { findDataEndpointKind, listHostNames } from '../../../aws/data-endpoints.ts';
import { checkEach, fail, PASS, type ReadinessCheck, warn } from '../../../checks/check.ts';
import { listEcsServices } from './services.ts';
import { type Container, readContainers } from './tasks.ts';

export const homeReferencesCheck: ReadinessCheck = {
  id: 'home-references',
  title: 'What the standby’s tasks name in home',
  why: 'When home is lost its images and secrets are too, and no task starts without them; an address there leads nowhere.',
  run: ({ app, read }) =>
    checkEach(listEcsServices(app, ['standby']), async (service) => {
      const references = (await readContainers(read, service)).flatMap((container) =>
        findRegionReferences(container, app.home),
      );
      const fix = `register a task definition without ${app.home} for the ${service.label}`;
      return references.length === 0
        ? PASS
        : references.map(({ id, description, isNeededToStart }) =>
            (isNeededToStart ? fail : warn)(`${id} ${service.id}`, `${service.label}: ${description}`, fix),
          );
    }),
};

interface HomeReference {
  readonly id: string;
  readonly description: string;
  /** No task starts without it. */
  readonly isNeededToStart: boolean;
}

/**
 * Returns the parts of a container that name the region. A user pool keeps its id, which begins with a region, in every
 * region that it is replicated to (user-pools.ts). Pure.
 */
function findRegionReferences(
  { name, image, environment, secrets }: Container,
  region: string,
): readonly HomeReference[] {
  const mentionsRegion = (text: string): boolean =>
    new RegExp(`(^|[^a-z0-9-])${region}(?!_[0-9A-Za-z]{9}$)([^0-9-]|$)`).test(text);
  return [
    ...(mentionsRegion(image)
      ? [{ id: `image ${name}`, description: `the image of ${name} is in ${region}`, isNeededToStart: true }]
      : []),
    ...secrets
      .filter(({ valueFrom }) => mentionsRegion(valueFrom))
      .map((secret) => ({
        id: `secret ${name} ${secret.name}`,
        description: `the secret ${secret.name} of ${name} is in ${region}`,
        isNeededToStart: true,
      })),
    // The value may be a secret, so only the variable's name is reported.
    ...environment
      .filter(
        ({ value }) => mentionsRegion(value) || listHostNames(value).some((host) => findDataEndpointKind(host, region)),
      )
      .map((item) => ({
        id: `variable ${name} ${item.name}`,
        description: `the variable ${item.name} of ${name} names ${region}`,
        isNeededToStart: false,
      })),
  ] satisfies readonly HomeReference[];
}
