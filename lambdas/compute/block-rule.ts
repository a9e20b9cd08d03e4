import {
  type Action,
  CreateRuleCommand,
  DeleteRuleCommand,
  DescribeRulesCommand,
  ElasticLoadBalancingV2Client,
  type Rule,
  type RuleCondition,
} from '@aws-sdk/client-elastic-load-balancing-v2';
import { getHostToResolve } from '../../core/aws/alias.ts';
import {
  type BlockRulePlan,
  type ListenerBlockState,
  type ListenerRule,
  planBlockRules,
  type TargetGroupOwners,
} from '../../core/aws/block-rules.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { getSide } from '../../core/base/side.ts';
import { type ClientOptions, createClientConfig } from '../base/clients.ts';
import { getComputeClient } from './kinds.ts';

/** The rules that turn an application's users away from a region that is left. */
export interface BlockRuleClient {
  observe(listenerArn: string): Promise<ListenerBlockState>;
  /** From now on every user of the application gets a 503. */
  createBlockRules(listenerArn: string): Promise<void>;
  hasBlockRule(listenerArn: string): Promise<boolean>;
  /** Deletes Muster's rules, if there are any. A repeated call has no effect. */
  deleteBlockRules(listenerArn: string): Promise<void>;
}

/**
 * Part of the answer's body, by which Muster distinguishes its own answer from that of a failing application. No rule
 * condition can exclude Muster's own checks (Elastic Load Balancing, "Listener rules", condition types), so they get
 * this answer too.
 */
export const FENCE_MARKER = 'muster-fence';
const formatBlockBody = (appHost: string): string =>
  `This region is closed while the service moves to another. Please try again in a few minutes. (${FENCE_MARKER} ${appHost})`;

/** `otherAppsTargetGroups` is required to create rules, so that their users are not turned away. */
export function createBlockRuleClient(
  region: string,
  clientOptions: ClientOptions,
  app: ApplicationConfig,
  otherAppsTargetGroups?: TargetGroupOwners,
): BlockRuleClient {
  const elb = new ElasticLoadBalancingV2Client(createClientConfig(region, clientOptions));
  const appHost = getHostToResolve(app);
  const listRules = async (listenerArn: string): Promise<readonly Rule[]> => {
    const rules: Rule[] = [];
    let Marker: string | undefined;
    do {
      const page = await elb.send(
        new DescribeRulesCommand({ ListenerArn: listenerArn, ...(Marker === undefined ? {} : { Marker }) }),
      );
      rules.push(...(page.Rules ?? []));
      Marker = page.NextMarker;
    } while (Marker !== undefined && Marker !== '');
    return rules;
  };
  const listMusterRules = async (listenerArn: string): Promise<readonly Rule[]> =>
    (await listRules(listenerArn)).filter((rule) => isMusterBlockRule(rule, appHost));
  const planRules = async (listenerArn: string): Promise<BlockRulePlan> => {
    const rules = (await listRules(listenerArn)).map((rule) => toListenerRule(rule, appHost));
    const configuredGroups = listConfiguredGroups(app, region);
    const areAllConfigured = rules.every(({ targetGroups }) =>
      targetGroups.every((group) => configuredGroups.includes(group)),
    );
    // Blue/green deployments lead users to groups that muster.yaml does not name.
    const ownTargetGroups = areAllConfigured
      ? configuredGroups
      : [...configuredGroups, ...(await listDeployedGroups(app, region, clientOptions))];
    return planBlockRules(listenerArn, rules, ownTargetGroups, otherAppsTargetGroups);
  };
  return {
    observe: async (arn) => {
      const { missingRules, blocker } = await planRules(arn);
      return { arn, isBlocking: missingRules.length === 0 && blocker === undefined, blocker };
    },
    createBlockRules: async (listenerArn) => {
      for (const { priority, conditions } of (await planRules(listenerArn)).missingRules) {
        const fixedResponse = {
          StatusCode: '503',
          ContentType: 'text/plain',
          MessageBody: formatBlockBody(appHost),
        };
        await elb.send(
          new CreateRuleCommand({
            ListenerArn: listenerArn,
            Priority: priority,
            Conditions: [...conditions],
            Actions: [{ Type: 'fixed-response', FixedResponseConfig: fixedResponse }],
          }),
        );
      }
    },
    hasBlockRule: async (listenerArn) => (await listMusterRules(listenerArn)).length > 0,
    deleteBlockRules: async (listenerArn) => {
      for (const rule of await listMusterRules(listenerArn))
        await elb.send(new DeleteRuleCommand({ RuleArn: rule.RuleArn }));
    },
  };
}

/** Uses the target groups that muster.yaml names for the application. Pure. */
export const planBlockRulesFromConfig = (
  listenerArn: string,
  rules: readonly Rule[],
  app: ApplicationConfig,
  region: string,
  otherAppsTargetGroups?: TargetGroupOwners,
): BlockRulePlan =>
  planBlockRules(
    listenerArn,
    rules.map((rule) => toListenerRule(rule, getHostToResolve(app))),
    listConfiguredGroups(app, region),
    otherAppsTargetGroups,
  );

/** Rules of earlier versions name no application. They exist only on listeners with a single application. */
const isMusterBlockRule = (rule: Rule, appHost: string): boolean =>
  rule.Actions?.some(({ FixedResponseConfig: fixedResponse }) => {
    const [, ownerHost] = new RegExp(`${FENCE_MARKER}(?: ([^)]+))?`).exec(fixedResponse?.MessageBody ?? '') ?? [
      undefined,
      null,
    ];
    return ownerHost === undefined || ownerHost === appHost;
  }) === true;

const toListenerRule = (rule: Rule, appHost: string): ListenerRule => ({
  priority: rule.IsDefault === true || rule.Priority === 'default' ? undefined : Number(rule.Priority),
  conditions: (rule.Conditions ?? []).map(toWritableCondition),
  targetGroups: (rule.Actions ?? []).flatMap(listActionTargetGroups),
  isMusterBlockRule: isMusterBlockRule(rule, appHost),
});

/** AWS answers the values twice, and refuses them twice. */
function toWritableCondition({ Values, ...condition }: RuleCondition): RuleCondition {
  return Object.keys(condition).length > 1 || Values === undefined ? condition : { ...condition, Values };
}

const listActionTargetGroups = ({ TargetGroupArn, ForwardConfig }: Action): readonly string[] =>
  [...new Set([TargetGroupArn, ...(ForwardConfig?.TargetGroups ?? []).map((group) => group.TargetGroupArn)])].filter(
    (arn) => arn !== undefined,
  );

const listConfiguredGroups = (app: ApplicationConfig, region: string): readonly string[] =>
  app.services.flatMap((service) => service[getSide(app, region)].targetGroupArn ?? []);

/** Throws if AWS does not answer. Muster must know the owner of a target group before it turns users away. */
async function listDeployedGroups(
  app: ApplicationConfig,
  region: string,
  clientOptions: ClientOptions,
): Promise<readonly string[]> {
  const clients = app.services.map((service) => getComputeClient(service, region, getSide(app, region), clientOptions));
  return (await Promise.all(clients.map(({ deployments }) => deployments?.listTargetGroups() ?? []))).flat();
}
