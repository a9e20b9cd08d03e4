import type { Act, MoveMethod } from '../../core/aws/acts.ts';
import type { FailedAdjustment } from '../../core/aws/changes.ts';
import type { Resource, ResourceKind } from '../../core/base/resources.ts';
import { STANDBY_CLUSTER } from './fixture.ts';

/**
 * Builds the act that moves the writer of the shop's global cluster. An act is what a step records before it calls
 * AWS.
 */
export const move = (method: MoveMethod, target = STANDBY_CLUSTER): Act => ({
  kind: 'move-writer',
  method,
  globalCluster: 'shop',
  target,
});
export const FAILOVER = move('failover');
export const SWITCHOVER = move('switchover');
export const DETACH = move('detach');
export const END_OPERATION: Act = { kind: 'end-operation' };

/** Turns a kind and a name, such as `ecs web`, into a resource. */
export const parseResource = (words: string): Resource => {
  const [kind, name = ''] = words.split(' ');
  return { kind: kind as ResourceKind, name };
};

/** Builds the act that scales a service, such as `ecs web`. */
export const capacityAct = (
  service: string,
  region: string,
  [min, desired, max]: readonly [number | undefined, number, number | undefined],
  isSuspended?: true,
): Act => ({
  kind: 'set-capacity',
  service: parseResource(service),
  region,
  capacity: { min, desired, max, ...(isSuspended === undefined ? {} : { isSuspended }) },
});

/** The act that sends users to the standby with the traffic strategy `stop`. */
export const PUT_FLAG: Act = { kind: 'put-flag', flag: 's3://muster-flag-usw2/shop/standby-is-active' };

/** Builds the record of a resource, such as `ecs web`, that Muster failed to change or roll back. */
export const notAdjusted = (
  words: string,
  code = 'silent',
  says = 'no answer',
  region = 'us-west-2',
): FailedAdjustment => ({
  resource: parseResource(words),
  region,
  value: 'absent',
  why: { code, says },
});
