import * as v from 'valibot';
import { type ReadAws, ReadError, type ReadRequest } from './check.ts';
import { listSchema } from './response-schemas.ts';

const MAX_PAGES = 100;

/** Reads a paginated list, and returns all items under `key`. `markerKey` is the response field with the next `Marker`. */
export async function readPagedList<T>(
  read: ReadAws,
  request: ReadRequest<T>,
  key: string,
  markerKey: 'Marker' | 'NextMarker',
): Promise<readonly T[]> {
  const items: T[] = [];
  let { input } = request;
  for (let page = 0; page < MAX_PAGES; page += 1) {
    // The reader caches responses, so the next two reads make only one AWS call.
    items.push(...(await read({ ...request, input, schema: listSchema(key, request.schema) })));
    const { [markerKey]: Marker } = await read({ ...request, input, schema: v.record(v.string(), v.unknown()) });
    if (!Marker) return items;
    input = { ...request.input, Marker };
  }
  const { action, region } = request;
  throw new ReadError(
    'nonsense',
    `${action}@${region}`,
    `${action} in ${region} has more than ${MAX_PAGES} pages`,
    'check this yourself, and name the check in readiness.leaveOut',
  );
}
