import type { MetricPoint, TableDescription, TableObserved } from '../../../core/aws/stores.ts';
import { known } from '../../../core/base/observed.ts';

export const ACTIVE: TableDescription = {
  status: 'ACTIVE',
  isStronglyConsistent: false,
  replicas: [{ region: 'us-east-1', status: 'ACTIVE' }],
};
export const at = (value: number, age_s = 60): MetricPoint => ({ value, age_s });
/** A table that is a second behind. */
export const table = (change: Partial<TableObserved> = {}): TableObserved => ({
  kind: 'dynamodb-table',
  name: 'carts',
  description: known(ACTIVE),
  metrics: known({ latency: [at(900)], writes: [at(12)] }),
  ...change,
});
