import { byHand, HOME, promoteByTwo, STANDBY } from '../actions.ts';
import type { Scenario } from '../scenario.ts';
import { changeShop, ec2 } from './aws.ts';

const REASON = { reason: 'us-east-1 does not answer' };
const MAINTENANCE =
  'arn:aws:elasticloadbalancing:us-west-2:111122223333:listener/app/shop-usw2/1a2b3c4d5e6f7a8b/8b7a6f5e4d3c2b1a';

/** The standby's listener shows a maintenance page until a promote switches it. */
const atMaintenance: NonNullable<Scenario['config']> = (config) =>
  changeShop(config, (shop) => {
    const [activeTargetGroupArn] = shop.services.flatMap(({ standby }) => standby.targetGroupArn ?? []);
    if (activeTargetGroupArn === undefined) throw new Error('the shop has no service behind a load balancer');
    return { ...shop, listener: { arn: MAINTENANCE, activeTargetGroupArn } };
  });

export const blueGreenDeployed: Scenario = {
  name: 'blue-green-deployed',
  says: 'the last blue/green deployment moved the tasks to another target group than muster.yaml names: users are sent there',
  application: 'shop',
  config: atMaintenance,
  changes: { blueGreen: ['web'] },
  disaster: (world) => world.lose(HOME),
  people: (world, script) => promoteByTwo(world, script, REASON),
};

export const serviceDeleted: Scenario = {
  name: 'service-deleted',
  says: 'a service of the standby was deleted: people approve a move without it, and nothing waits for it',
  application: 'shop',
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    const orders = { cluster: 'shop', service: 'orders', force: true };
    await byHand(world, 'terraform', STANDBY, world.services.ecs.service, 'DeleteService', orders);
    await script.pause(60, 120);
    await promoteByTwo(world, script, REASON);
  },
};

export const weightedGroup: Scenario = {
  ...ec2,
  name: 'weighted-group',
  says: 'an instance counts two units of its Auto Scaling group: three instances are the six that are wanted',
  changes: { instanceWeight: 2 },
};
