import { listServicesOfKind } from '../../../core/compute/rules.ts';
import { seedUnlistedWorker } from '../../world/unlisted-service.ts';
import { define, inShop, NO_PARTS } from './define-setting.ts';

const WORKER = 'unlisted-mailer';

export const UNLISTED_SETTINGS = {
  /** Home has an ECS worker that muster.yaml lacks. `readiness.accept` may have its name, or a mistyped one. */
  unlistedWorker: define({
    values: [...NO_PARTS, 'found', 'accepted', 'mistyped'],
    isUnpaired: true,
    isDrawnLast: true,
    configure: inShop((shop, value) => {
      const [service] = listServicesOfKind(shop, 'ecs');
      if (value === 'found' || service === undefined) return {};
      const name = `${service.home.cluster}/${value === 'accepted' ? WORKER : 'miler'}`;
      return { readiness: { leaveOut: shop.readiness?.leaveOut ?? [], accept: [{ name, why: 'mail can wait' }] } };
    }),
    prepare: (world) => {
      for (const shop of world.applications.filter(({ name }) => name === 'shop'))
        seedUnlistedWorker(world, shop, WORKER);
    },
  }),
};
