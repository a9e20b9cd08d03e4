import { PARTIAL_RULES, type PartialRule } from '../../world/partial-rules.ts';
import { define, inShop, NO_PARTS, oneIn, type Setup } from './define-setting.ts';

const SLOW_COPY_MS = 600_000;
const hasBucket = (_: unknown, { store }: Setup): boolean => store === 'bucket' || store === 'both';

/** Settings for the replication of the shop's S3 bucket. */
export const BUCKET_SETTINGS = {
  slowCopies: define({
    values: oneIn(3),
    isOfAws: true,
    fits: hasBucket,
    prepare: (world) => world.environment.fix('s3.copy', SLOW_COPY_MS),
  }),
  notCopiedHome: define({ values: oneIn(5), fits: hasBucket, seed: () => ({ stores: { areCopiedHome: false } }) }),
  thirdBucket: define({
    values: [false, true],
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_, { notCopiedHome }) => notCopiedHome !== undefined,
    seed: () => ({ stores: { areCopiedElsewhere: true } }),
  }),
  /** Limits the S3 store, and the bucket's replication rules, to one key prefix. */
  prefix: define({
    values: oneIn(4),
    fits: hasBucket,
    configure: inShop(({ data = [] }) => ({
      data: data.map((store) => (store.kind === 's3-bucket' ? { ...store, prefix: 'orders/' } : store)),
    })),
  }),
  partialRule: define<'none' | PartialRule>({
    values: [...NO_PARTS, ...PARTIAL_RULES],
    fits: hasBucket,
    seed: (rule) => (rule === 'none' ? {} : { stores: { partial: { side: 'home', rule } } }),
  }),
  partialRuleHome: define<'none' | PartialRule>({
    values: [...NO_PARTS, ...PARTIAL_RULES],
    fits: (_, setup) =>
      hasBucket(_, setup) && setup['partialRule'] === undefined && setup['notCopiedHome'] === undefined,
    seed: (rule) => (rule === 'none' ? {} : { stores: { partial: { side: 'standby', rule } } }),
  }),
  /**
   * S3 replication from this side fails for the whole run. Failures just before a region's loss could not be seen from
   * outside.
   */
  copiesFailFrom: define<'none' | 'home' | 'standby'>({
    values: ['none', 'none', 'none', 'none', 'home', 'standby'],
    fits: hasBucket,
    seed: (side) => (side === 'none' ? {} : { stores: { failingFrom: side } }),
  }),
};
