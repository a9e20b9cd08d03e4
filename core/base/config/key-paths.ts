export type KeyPath = readonly PropertyKey[];
export type Mapping = Readonly<Record<string, unknown>>;

export const isMapping = (value: unknown): value is Mapping =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const getValueAt = (root: unknown, path: KeyPath): unknown =>
  path.reduce<unknown>((value, key) => (value as Mapping | null | undefined)?.[String(key)], root);
