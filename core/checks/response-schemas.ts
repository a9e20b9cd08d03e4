import * as v from 'valibot';

/** Parses the first item of the list under `key`, for a request that names a single resource. */
export const firstItemSchema = <T>(key: string, itemSchema: v.GenericSchema<unknown, T>): v.GenericSchema<unknown, T> =>
  v.pipe(
    v.record(v.string(), v.unknown()),
    v.transform((response) => (Array.isArray(response[key]) ? (response[key] as unknown[])[0] : undefined)),
    itemSchema,
  );

/** Reads the whole list. A missing list does not count as empty, because only some services leave out empty lists. */
export const listSchema = <T>(
  key: string,
  itemSchema: v.GenericSchema<unknown, T>,
): v.GenericSchema<unknown, readonly T[]> =>
  v.pipe(
    v.record(v.string(), v.unknown()),
    v.transform((response) => response[key]),
    v.array(itemSchema),
  );
