import type { Result } from '../base/result.ts';

/** Whether a load balancer listener in the source region blocks user requests. */
export interface ListenerBlockState {
  readonly arn: string;
  /** Muster's rule answers every request with 503 before any other rule applies. */
  readonly isBlocking: boolean;
  /** Why Muster cannot create the 503 rule, and how to fix that. Undefined if Muster can create it. */
  readonly blocker: string | undefined;
}

/** Maps a target group's ARN to the application that the group serves. */
export type TargetGroupOwners = ReadonlyMap<string, string>;

/** The fields of a listener rule that are needed to plan Muster's 503 rules. */
export interface ListenerRule {
  /** Rules apply from the lowest number to the highest. The default rule applies last, and has no number. */
  readonly priority: number | undefined;
  readonly conditions: readonly object[];
  readonly targetGroups: readonly string[];
  /** True for a rule that Muster created to block this application's requests. */
  readonly isMusterBlockRule: boolean;
}

/** A rule that answers with 503. */
interface BlockRule {
  readonly priority: number;
  readonly conditions: readonly object[];
}

export interface BlockRulePlan {
  /** The 503 rules to create. Empty if the application's requests are already blocked, or if there is a `blocker`. */
  readonly missingRules: readonly BlockRule[];
  /** Why Muster cannot create all the 503 rules, and how to fix that. */
  readonly blocker: string | undefined;
}

export const MATCH_ALL_CONDITIONS: readonly object[] = [
  { Field: 'path-pattern', PathPatternConfig: { Values: ['*'] } },
];
const MAX_PRIORITY = 50_000;

/**
 * Plans the 503 rules that block one application's requests and no others. An unshared listener gets one rule for all
 * paths. On a shared listener, each rule that forwards to the application gets a 503 rule with the same conditions just
 * before it, so other applications are not affected. `neighbours` maps the other target groups in muster.yaml to their
 * applications. Pure.
 */
export function planBlockRules(
  listenerArn: string,
  rules: readonly ListenerRule[],
  ownTargetGroups: readonly string[],
  neighbours: TargetGroupOwners = new Map(),
): BlockRulePlan {
  const forwardingRules = rules.filter(({ targetGroups }) => targetGroups.length > 0);
  const allGroups = new Set(forwardingRules.flatMap(({ targetGroups }) => targetGroups));
  const sharedGroup = ownTargetGroups.find((group) => allGroups.has(group) && neighbours.has(group));
  if (sharedGroup !== undefined) {
    const why = `target group ${sharedGroup} of listener ${listenerArn} also serves ${neighbours.get(sharedGroup)}`;
    return toBlockedPlan(`${why}: give each application its own`);
  }

  const otherGroups = [...allGroups].filter((group) => !ownTargetGroups.includes(group));
  const isSoleGroupAssumedOurs = ownTargetGroups.length === 0 && allGroups.size === 1;
  if (otherGroups.length === 0 || isSoleGroupAssumedOurs) return planCatchAllRule(listenerArn, rules);

  const ownRules = forwardingRules.filter(({ targetGroups }) =>
    targetGroups.some((group) => ownTargetGroups.includes(group)),
  );
  if (ownRules.length === 0) {
    const why = `listener ${listenerArn} forwards to ${formatOwners(otherGroups, neighbours)}, and none of its target groups is this one's`;
    return toBlockedPlan(`${why}: name them in services[].home.targetGroupArn`);
  }

  const mixedRule = ownRules.find(({ targetGroups }) => targetGroups.some((group) => !ownTargetGroups.includes(group)));
  if (mixedRule !== undefined) {
    const ownersText = formatOwners(mixedRule.targetGroups, neighbours);
    return toBlockedPlan(
      `rule ${mixedRule.priority ?? 'default'} of listener ${listenerArn} forwards to ${ownersText} too: split it`,
    );
  }

  const missingRules: BlockRule[] = [];
  for (const rule of ownRules) {
    const result = planBlockRuleBefore(listenerArn, rule, {
      rules,
      ownTargetGroups,
      reservedPriorities: missingRules.map(({ priority }) => priority),
    });
    if (!result.ok) return toBlockedPlan(result.failure);
    if (result.value !== undefined) missingRules.push(result.value);
  }
  return { missingRules, blocker: undefined };
}

const formatOwners = (groups: readonly string[], neighbours: TargetGroupOwners): string =>
  [...new Set(groups.flatMap((group) => neighbours.get(group) ?? []))].join(', ') || 'other applications';

const toBlockedPlan = (why: string): BlockRulePlan => ({ missingRules: [], blocker: why });

function planCatchAllRule(listenerArn: string, rules: readonly ListenerRule[]): BlockRulePlan {
  const priorityOneRule = rules.find(({ priority }) => priority === 1);
  if (priorityOneRule === undefined)
    return { missingRules: [{ priority: 1, conditions: MATCH_ALL_CONDITIONS }], blocker: undefined };
  return priorityOneRule.isMusterBlockRule
    ? { missingRules: [], blocker: undefined }
    : toBlockedPlan(`priority 1 of listener ${listenerArn} is taken by another rule: give that rule a higher number`);
}

interface ListenerContext {
  readonly rules: readonly ListenerRule[];
  readonly ownTargetGroups: readonly string[];
  /** Listener rule priorities that are reserved for rules that have not been created yet. */
  readonly reservedPriorities: readonly number[];
}

/**
 * Returns the 503 rule to insert before `rule`, but after all earlier rules of other applications. The value is
 * undefined if that 503 rule already exists. Fails if no priority in that range is free.
 */
function planBlockRuleBefore(
  listenerArn: string,
  rule: ListenerRule,
  { rules, ownTargetGroups, reservedPriorities }: ListenerContext,
): Result<BlockRule | undefined, string> {
  const conditions = rule.priority === undefined ? MATCH_ALL_CONDITIONS : rule.conditions;
  const earlierRules = rules.flatMap((other) =>
    other.priority !== undefined && other.priority < (rule.priority ?? MAX_PRIORITY + 1)
      ? [{ ...other, at: other.priority }]
      : [],
  );
  const hasSameConditions = (other: ListenerRule): boolean =>
    JSON.stringify(other.conditions) === JSON.stringify(conditions);
  if (earlierRules.some((other) => other.isMusterBlockRule && hasSameConditions(other)))
    return { ok: true, value: undefined };
  const isOwnRule = ({ targetGroups }: ListenerRule): boolean =>
    targetGroups.some((group) => ownTargetGroups.includes(group));
  const minPriority =
    Math.max(0, ...earlierRules.filter((other) => !other.isMusterBlockRule && !isOwnRule(other)).map(({ at }) => at)) +
    1;
  const usedPriorities = new Set([...earlierRules.map(({ at }) => at), ...reservedPriorities]);
  const nextPriority = Math.max(0, ...usedPriorities) + 1;
  const maxPriority = rule.priority === undefined ? Math.min(nextPriority, MAX_PRIORITY) : rule.priority - 1;
  for (let priority = maxPriority; priority >= minPriority; priority -= 1) {
    if (!usedPriorities.has(priority)) return { ok: true, value: { priority, conditions } };
  }
  const failure = `listener ${listenerArn} has no free priority before its rule ${rule.priority ?? 'for all other requests'}: leave a gap there`;
  return { ok: false, failure };
}
