import { OWN_QUESTION, OWN_STEPS } from '../../rehearsal/scenarios/own-steps.ts';

export const SHAPES = [
  'failover',
  'weighted',
  'latency',
  'geolocation',
  'multivalue',
  'cname',
  'failover-page',
  'weighted-page',
] as const;
const TABLE = { kind: 'dynamodb-table', name: 'shop-stock' } as const;
const BUCKET = { kind: 's3-bucket', home: 'shop-files-use1', standby: 'shop-files-usw2' } as const;
export const STORES = {
  none: [],
  table: [TABLE],
  'strong-table': [TABLE],
  'one-region': [{ ...TABLE, writes: 'one-region' }],
  bucket: [BUCKET],
  both: [{ ...TABLE, writes: 'one-region' }, BUCKET],
} as const;

export const OWN_STEP_SETS = {
  none: {},
  capacity: { capacity: OWN_STEPS.capacity },
  functions: OWN_STEPS,
  'ready-question': { ...OWN_STEPS, ready: OWN_QUESTION },
  'other-questions': {
    capacity: OWN_QUESTION,
    served: { ...OWN_QUESTION, title: 'Tell support', ask: 'Does support know?' },
  },
};
export const OWN_ANSWERS = {
  done: ['done'],
  slow: ['again', 'again', 'again', 'done'],
  'fails-once': ['again', 'failed', 'done'],
  'throws-once': ['throws', 'done'],
  'silent-once': ['silent', 'done'],
  fails: ['failed'],
  'never-done': ['again'],
} as const;

export const REPLICA_VERSIONS: Readonly<Record<string, string>> = {
  postgres: '16.6',
  mysql: '8.0.40',
  mariadb: '10.11.10',
};
