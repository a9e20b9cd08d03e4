import * as schemas from '@aws-sdk/client-ecr';
import { AwsError, type Service } from '../service.ts';

interface Ecr {
  readonly service: Service;
  /** A tag names one image. Seeding the tag again moves it. */
  seedImage(region: string, repository: string, tag: string, digest: string): void;
  archiveImage(region: string, digest: string): void;
}

/** Simulates ECR, read-only, with seeded images. API reference, DescribeImages. */
export function createEcr(): Ecr {
  /** `us-west-2/shop/web` -> tag -> digest. */
  const repositories = new Map<string, Map<string, string>>();
  const archived = new Set<string>();
  return {
    archiveImage: (region, digest) => void archived.add(`${region}/${digest}`),
    service: {
      id: 'ecr',
      schemas,
      operations: {
        DescribeImages: (input: schemas.DescribeImagesCommandInput, call) => {
          const { repositoryName, imageIds } = input;
          if (imageIds === undefined)
            throw new AwsError('NotImplemented', 'The sandbox describes images by their ids.');
          const tags = repositories.get(`${call.region}/${repositoryName}`);
          if (tags === undefined) {
            throw new AwsError('RepositoryNotFoundException', `The repository '${repositoryName}' does not exist`);
          }
          const imageDetails = imageIds.map(({ imageTag, imageDigest }) => {
            const found = [...tags].find(([tag, digest]) => tag === imageTag || digest === imageDigest);
            if (found === undefined)
              throw new AwsError('ImageNotFoundException', `${imageTag ?? imageDigest} is not found`);
            const imageStatus = archived.has(`${call.region}/${found[1]}`) ? 'ARCHIVED' : 'ACTIVE';
            return { repositoryName, imageStatus, imageDigest: found[1], imageTags: [found[0]] };
          });
          return { imageDetails };
        },
      },
    },
    seedImage: (region, repository, tag, digest) => {
      const key = `${region}/${repository}`;
      repositories.set(key, (repositories.get(key) ?? new Map<string, string>()).set(tag, digest));
    },
  };
}
