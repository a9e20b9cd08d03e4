export type JsonObject = Readonly<Record<string, unknown>>;

/** Returns true for any non-null object, including an array. */
export const isObject = (value: unknown): value is JsonObject => typeof value === 'object' && value !== null;

export const asObject = (value: unknown): JsonObject | undefined =>
  isObject(value) && !Array.isArray(value) ? value : undefined;

export const asObjectOrEmpty = (value: unknown): JsonObject => (isObject(value) ? value : {});

export const asString = (value: unknown): string => (typeof value === 'string' ? value : '');
