import {
  type Action,
  DescribeListenersCommand,
  ElasticLoadBalancingV2Client,
  ModifyListenerCommand,
} from '@aws-sdk/client-elastic-load-balancing-v2';
import { type ClientOptions, createClientConfig } from '../base/clients.ts';

/** The default action of a listener. */
export interface ListenerObserved {
  /** The target in words: `forward to arn:...`, `fixed-response 503`. */
  readonly destinationText: string;
  /** The target group that gets all requests. Undefined if there is no single one. */
  readonly targetGroupArn: string | undefined;
  /** Every target group that gets requests. Left out if there is none. */
  readonly targetGroups?: readonly string[];
  /** The raw action that the other fields are derived from. Only `ListenerClient.observe` sets it. */
  readonly action?: Action | undefined;
}

export interface ListenerClient {
  observe(arn: string): Promise<ListenerObserved>;
  /** Forwards all requests to one target group. Idempotent. */
  forward(arn: string, targetGroupArn: string, zeroWeightGroupArns?: readonly string[]): Promise<void>;
  /** Restores an action that `observe` returned earlier. */
  restore(arn: string, action: Action): Promise<void>;
}

export function createListenerClient(region: string, clientOptions: ClientOptions): ListenerClient {
  const elb = new ElasticLoadBalancingV2Client(createClientConfig(region, clientOptions));
  const readDefaultActions = async (arn: string): Promise<readonly Action[]> => {
    const answer = await elb.send(new DescribeListenersCommand({ ListenerArns: [arn] }));
    const actions = answer.Listeners?.[0]?.DefaultActions;
    if (actions === undefined) throw new Error(`the load balancer in ${region} answered without the listener ${arn}`);
    return actions;
  };
  return {
    observe: async (arn) => {
      const actions = await readDefaultActions(arn);
      return { ...toListenerObservation(actions), action: sortActions(actions).at(-1) };
    },
    restore: async (arn, { Order: _, ...action }) => {
      const DefaultActions = replaceLastAction(await readDefaultActions(arn), action);
      await elb.send(new ModifyListenerCommand({ ListenerArn: arn, DefaultActions }));
    },
    forward: async (arn, targetGroupArn, zeroWeightGroupArns) => {
      const DefaultActions = withForwardAction(await readDefaultActions(arn), targetGroupArn, zeroWeightGroupArns);
      await elb.send(new ModifyListenerCommand({ ListenerArn: arn, DefaultActions }));
    },
  };
}

/** Sorts by ascending `Order`. Only a listener's sole action can lack an `Order`. */
const sortActions = (defaultActions: readonly Action[]): Action[] =>
  [...defaultActions].sort((a, b) => (a.Order ?? 0) - (b.Order ?? 0));

export function toListenerObservation(defaultActions: readonly Action[]): ListenerObserved {
  const lastAction = sortActions(defaultActions).at(-1);
  switch (lastAction?.Type) {
    case 'forward':
      return toForwardObservation(lastAction);
    case 'fixed-response':
      return {
        destinationText: `fixed-response ${lastAction.FixedResponseConfig?.StatusCode ?? ''}`.trim(),
        targetGroupArn: undefined,
      };
    case 'redirect': {
      const { Host, Path } = lastAction.RedirectConfig ?? {};
      return { destinationText: `redirect to ${Host ?? ''}${Path ?? ''}`, targetGroupArn: undefined };
    }
    default:
      return { destinationText: lastAction?.Type ?? 'nothing', targetGroupArn: undefined };
  }
}

function toForwardObservation(action: Action): ListenerObserved {
  const groups = action.ForwardConfig?.TargetGroups ?? [{ TargetGroupArn: action.TargetGroupArn, Weight: 1 }];
  const activeGroups = groups.filter((group) => (group.Weight ?? 1) > 0);
  const groupsText = groups.map((group) => `${group.TargetGroupArn ?? '?'} (weight ${group.Weight ?? 1})`).join(', ');
  return {
    destinationText:
      groups.length === 1 ? `forward to ${groups[0]?.TargetGroupArn ?? '?'}` : `forward to ${groupsText}`,
    targetGroupArn: activeGroups.length === 1 ? activeGroups[0]?.TargetGroupArn : undefined,
    targetGroups: activeGroups.flatMap((group) => group.TargetGroupArn ?? []),
  };
}

/**
 * Replaces the listener's last action, which does the routing. Earlier actions (`authenticate-*`, `jwt-validation`)
 * control access, and are kept (ELB, "Listener rules for your Application Load Balancer"). AWS never returns the OIDC
 * secret, so the result sets `UseExistingClientSecret`. `zeroWeightGroupArns` are included with weight 0, because ECS's
 * next blue/green deployment needs them in the listener.
 */
export function withForwardAction(
  defaultActions: readonly Action[],
  targetGroupArn: string,
  zeroWeightGroupArns: readonly string[] = [],
): Action[] {
  return replaceLastAction(defaultActions, createForwardAction(targetGroupArn, zeroWeightGroupArns));
}

function replaceLastAction(defaultActions: readonly Action[], lastAction: Action): Action[] {
  const authActions = sortActions(defaultActions)
    .slice(0, -1)
    .map((action) =>
      action.AuthenticateOidcConfig === undefined
        ? action
        : { ...action, AuthenticateOidcConfig: { ...action.AuthenticateOidcConfig, UseExistingClientSecret: true } },
    );
  return [...authActions, lastAction].map((action, index) =>
    authActions.length === 0 ? action : { ...action, Order: index + 1 },
  );
}

function createForwardAction(targetGroupArn: string, zeroWeightGroupArns: readonly string[]): Action {
  if (zeroWeightGroupArns.length === 0) return { Type: 'forward', TargetGroupArn: targetGroupArn };
  const TargetGroups = [
    { TargetGroupArn: targetGroupArn, Weight: 100 },
    ...zeroWeightGroupArns.map((TargetGroupArn) => ({ TargetGroupArn, Weight: 0 })),
  ];
  return { Type: 'forward', ForwardConfig: { TargetGroups } };
}
