import * as v from 'valibot';
import { awsNameSchema } from './aws-names.ts';

/** An ElastiCache Global Datastore. The cache in one region takes writes, and the other copies them. */
export const CacheSchema = v.strictObject({
  /** The Global Datastore's id, including the prefix that ElastiCache adds, such as `ldgnf-`. */
  globalDatastore: awsNameSchema('globalDatastore'),
  home: awsNameSchema('replicationGroup'),
  standby: awsNameSchema('replicationGroup'),
});
export type CacheConfig = v.InferOutput<typeof CacheSchema>;
