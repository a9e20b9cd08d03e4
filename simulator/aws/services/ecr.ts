import * as schemas from '@aws-sdk/client-ecr';
import { AwsError, type Service } from '../service.ts';

export interface Ecr {
  readonly service: Service;
  /** A tag names one image. Seeding the tag again moves it, and deletes the old image unless it has another tag. */
  seedImage(region: string, repository: string, tag: string, digest: string): void;
  /** Moves a tag, and keeps the old image without it. */
  pushImage(region: string, repository: string, tag: string, digest: string): void;
  archiveImage(region: string, digest: string): void;
  deleteImage(region: string, repository: string, digest: string): void;
  /** Returns the digest that an image's URI names today, or undefined if no seeded tag matches. */
  resolveTag(image: string): string | undefined;
  /** Returns whether the repository in an image's URI has this digest, and has not archived it. */
  canPull(image: string, digest: string): boolean;
}

const TAGGED_IMAGE = /\.ecr\.([\w-]+)\.[^/]+\/([^:@]+)(?::([^@]+))?$/;

/** Simulates ECR, read-only, with seeded images. API reference, DescribeImages. */
export function createEcr(): Ecr {
  /** `us-west-2/shop/web` -> tag -> digest. */
  const repositories = new Map<string, Map<string, string>>();
  /** `us-west-2/shop/web@sha256:1`, with or without a tag. */
  const stored = new Set<string>();
  const archived = new Set<string>();
  const pushImage: Ecr['pushImage'] = (region, repository, tag, digest) => {
    const key = `${region}/${repository}`;
    stored.add(`${key}@${digest}`);
    repositories.set(key, (repositories.get(key) ?? new Map<string, string>()).set(tag, digest));
  };
  return {
    archiveImage: (region, digest) => void archived.add(`${region}/${digest}`),
    deleteImage: (region, repository, digest) => {
      stored.delete(`${region}/${repository}@${digest}`);
      const tags = repositories.get(`${region}/${repository}`);
      for (const [tag, tagged] of tags ?? []) if (tagged === digest) tags?.delete(tag);
    },
    resolveTag: (image) => {
      const [, region, repository, tag = 'latest'] = TAGGED_IMAGE.exec(image) ?? [];
      return repositories.get(`${region}/${repository}`)?.get(tag);
    },
    canPull: (image, digest) => {
      const [, region, repository] = TAGGED_IMAGE.exec(image) ?? [];
      return stored.has(`${region}/${repository}@${digest}`) && !archived.has(`${region}/${digest}`);
    },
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
            const found = imageDigest ?? tags.get(imageTag ?? '');
            if (!stored.has(`${call.region}/${repositoryName}@${found}`))
              throw new AwsError('ImageNotFoundException', `${imageTag ?? imageDigest} is not found`);
            const imageStatus = archived.has(`${call.region}/${found}`) ? 'ARCHIVED' : 'ACTIVE';
            const imageTags = [...tags.keys()].filter((tag) => tags.get(tag) === found);
            return { repositoryName, imageStatus, imageDigest: found, ...(imageTags.length > 0 && { imageTags }) };
          });
          return { imageDetails };
        },
      },
    },
    pushImage,
    seedImage: (region, repository, tag, digest) => {
      const key = `${region}/${repository}`;
      const old = repositories.get(key)?.get(tag);
      pushImage(region, repository, tag, digest);
      if (![...(repositories.get(key)?.values() ?? [])].some((tagged) => tagged === old))
        stored.delete(`${key}@${old}`);
    },
  };
}
