import type { WorkerConfig } from '../../../core/base/config/schema.ts';
import { EVENT_RULE } from '../../world/seed-workers.ts';
import { connectSender, SENDERS } from '../work/senders.ts';
import { define, inShop, oneIn } from './define-setting.ts';

const RULE: WorkerConfig = {
  kind: 'eventbridge-rule',
  name: EVENT_RULE,
  home: { name: 'shop-order-placed', bus: 'default' },
  standby: { name: 'shop-order-placed', bus: 'default' },
};

/** Settings with which users make jobs or events (sandbox/explorer/work/). */
export const WORK_SETTINGS = {
  /** A worker service or a mapping reads the queue. With `delayed`, a tenth of the jobs wait for three minutes. */
  queues: define({
    values: ['none', 'standard', 'standard', 'fifo', 'delayed'],
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_, { workers, servesBoth, bothDials }) =>
      ['service', 'event-source-mapping', 'all'].includes(`${workers}`) && (servesBoth ?? bothDials) === undefined,
    configure: inShop((_, value) => {
      const suffix = value === 'fifo' ? '.fifo' : '';
      return { queues: [{ home: `shop-jobs-use1${suffix}`, standby: `shop-jobs-usw2${suffix}` }] };
    }),
  }),
  /** A topic or a bucket brings the jobs. Only readiness finds that it feeds both queues, so it must have run. */
  sender: define({
    values: ['none', 'none', ...SENDERS],
    isUnpaired: true,
    isDrawnLast: true,
    fits: (value, { queues, store, load }) =>
      (queues === 'standard' || queues === 'delayed') &&
      load !== 'unsampled' &&
      (value !== 'bucket' || store === 'bucket' || store === 'both'),
    prepare: (world, value) => {
      for (const shop of world.applications.filter(({ name }) => name === 'shop'))
        if (value !== 'none') connectSender(value, world, shop);
    },
  }),
  /** One stack is deployed in both regions, so the queue's mapping is on in each. A shared sender would double every job. */
  consumesInBoth: define({
    values: oneIn(3),
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_, { queues, workers, sender = 'own-topics' }) =>
      queues !== undefined && workers !== 'service' && sender === 'own-topics',
    seed: () => ({ areMappingsOnInBoth: true }),
  }),
  /** A rule for the application's own events is among its workers. */
  eventRule: define({
    values: oneIn(5),
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_, { servesBoth, bothDials }) => (servesBoth ?? bothDials) === undefined,
    configure: inShop(({ workers }) => ({ workers: [...workers, RULE] })),
  }),
};
