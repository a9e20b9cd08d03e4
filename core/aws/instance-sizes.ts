/** How large a database instance is. */
export interface InstanceSize {
  readonly class: string;
  /** The cluster's maximum capacity in ACU. Set only for a serverless instance. */
  readonly maxAcu?: number | undefined;
}

export const SERVERLESS_CLASS = 'db.serverless';
/** "Each ACU is a combination of approximately 2 GiB of memory" (Aurora User Guide, "How Aurora Serverless v2 works"). */
export const GIB_PER_ACU = 2;

/** The memory of a `large` (Aurora User Guide, "Hardware specifications for DB instance classes"). */
const LARGE_GIB_BY_FAMILY = [
  [/^t\d/, 8],
  [/^r\d/, 16],
  [/^x2g$/, 32],
] as const;
const MULTIPLES_OF_LARGE: Readonly<Record<string, number>> = { micro: 1 / 8, small: 1 / 4, medium: 1 / 2, large: 1 };

export const toInstanceSize = (instanceClass: string, maxAcu: number | undefined): InstanceSize =>
  instanceClass === SERVERLESS_CLASS ? { class: instanceClass, maxAcu } : { class: instanceClass };

/** Returns undefined for a family or size that Muster does not know. */
export function findMemory_GiB(size: InstanceSize): number | undefined {
  if (size.class === SERVERLESS_CLASS) return size.maxAcu === undefined ? undefined : size.maxAcu * GIB_PER_ACU;
  const [, family = '', sizeName = ''] = size.class.split('.');
  const large_GiB = LARGE_GIB_BY_FAMILY.find(([pattern]) => pattern.test(family))?.[1];
  const xlargeMatch = /^(\d*)xlarge$/.exec(sizeName);
  const factor = xlargeMatch === null ? MULTIPLES_OF_LARGE[sizeName] : 2 * Number(xlargeMatch[1] || 1);
  return large_GiB === undefined || typeof factor !== 'number' ? undefined : large_GiB * factor;
}

/** Returns whether `size` has less memory than `other`. Undefined if they differ and either one's memory is unknown. */
export function hasLessMemory(size: InstanceSize, other: InstanceSize): boolean | undefined {
  if (size.class === other.class && size.maxAcu === other.maxAcu) return false;
  const [memory_GiB, otherMemory_GiB] = [findMemory_GiB(size), findMemory_GiB(other)];
  return memory_GiB === undefined || otherMemory_GiB === undefined ? undefined : memory_GiB < otherMemory_GiB;
}

/** Returns the size with the most memory. A size with unknown memory wins, because it may be the largest. */
export const findLargestInstanceSize = <Size extends InstanceSize>(
  sizes: readonly (Size | undefined)[],
): Size | undefined =>
  sizes
    .filter((size) => size !== undefined)
    .toSorted((a, b) => (findMemory_GiB(b) ?? Number.MAX_VALUE) - (findMemory_GiB(a) ?? Number.MAX_VALUE))[0];

/** Returns the smallest provisioned class that is as large as `wanted`, in the family of `size` if that has one. */
export function chooseProvisionedClass(size: InstanceSize, wanted: InstanceSize): string {
  if (wanted.class !== SERVERLESS_CLASS) return wanted.class;
  const family = /^db\.(r\d\w*|x2g)\./.exec(size.class)?.[1] ?? 'r6g';
  const classes = ['', 'x', '2x', '4x', '8x', '12x'].map((multiple) => `db.${family}.${multiple}large`);
  return classes.find((name) => hasLessMemory({ class: name }, wanted) === false) ?? `db.${family}.16xlarge`;
}

/** `16 GiB (db.r6g.large)`, `256 GiB (serverless, up to 128 ACU)` */
export function formatInstanceSize(size: InstanceSize): string {
  const name = size.maxAcu === undefined ? size.class : `serverless, up to ${size.maxAcu} ACU`;
  const memory_GiB = findMemory_GiB(size);
  return memory_GiB === undefined ? name : `${memory_GiB} GiB (${name})`;
}
