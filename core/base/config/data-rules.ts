import type { StoreConfig } from './data.ts';
import type { ApplicationConfig, KeyProblem } from './schema.ts';

/** The name that messages and reports use: the table, or home's bucket. */
export const getStoreName = (store: StoreConfig): string => (store.kind === 's3-bucket' ? store.home : store.name);

/** Rejects a store that is listed twice, and a bucket that is its own copy. */
export const checkDataStores = ({ data = [] }: Pick<ApplicationConfig, 'data'>): KeyProblem[] =>
  data.flatMap((store, index) => {
    const name = getStoreName(store);
    const key = store.kind === 's3-bucket' ? 'home' : 'name';
    const isDuplicate = data.findIndex((other) => other.kind === store.kind && getStoreName(other) === name) < index;
    return [
      ...(isDuplicate ? [{ path: ['data', index, key], value: name, fix: 'remove it: it is there twice' }] : []),
      ...(store.kind === 's3-bucket' && store.home === store.standby
        ? [{ path: ['data', index, 'standby'], value: name, fix: 'name the bucket that home’s is copied to' }]
        : []),
    ];
  });
