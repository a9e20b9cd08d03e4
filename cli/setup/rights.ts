import type { Config } from '../../core/base/config/schema.ts';
import { groupBy } from '../../core/base/group-by.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { createDeploymentTarget } from '../../infra/deployment-target.ts';
import { type Grant, listChangingActions, unique } from '../../infra/grants/grant.ts';
import { getApplicationGrants } from '../../infra/grants.ts';
import { formatSection } from './changes.ts';
import { formatOwnCdkCommand } from './run-cdk.ts';

type Right = readonly [action: string, target: string];

const MAX_NAMED_TARGETS = 3;
const SCALING_ACTION = 'application-autoscaling:RegisterScalableTarget';
const RECORD_NAMES_KEY = 'route53:ChangeResourceRecordSetsNormalizedRecordNames';

/** Returns what the deployment may change in the applications. It replaces CDK's table of all IAM statements. */
export function formatRights(config: Config): string {
  const actions = unique(listRights(config).map(([action]) => action));
  if (actions.length === 0) return 'Its roles can change nothing in your applications.';
  const bounds = actions.includes(SCALING_ACTION)
    ? '\nIAM cannot narrow the right to set scaling bounds: it covers every ECS service of the region.'
    : '';
  return `Its roles get these rights to change your applications: ${actions.join(', ')}.${bounds}
All rights: docs/reference/security.md#rights-that-change-an-application, or ${formatOwnCdkCommand(['diff', 'Muster'])}.`;
}

/** Both sides are by this version's rules. So the rights that an upgrade itself adds are not among them. */
export function formatRightsChange(deployed: Config, config: Config): string {
  const [before, after] = [listRights(deployed), listRights(config)];
  // An action that goes altogether needs no list of its targets.
  const kept = new Set(after.map(([action]) => action));
  const old = before.map(([action, target]): Right => [action, kept.has(action) ? target : 'anything']);
  const lines = [...formatMissing('-', old, after), ...formatMissing('+', after, before)];
  return formatSection(
    `Its rights to change your applications (${formatOwnCdkCommand(['diff', 'Muster'])} has all):`,
    lines,
  );
}

/** Returns a line for the actions that have the same targets, of those `rights` that `others` lacks. */
function formatMissing(sign: string, rights: readonly Right[], others: readonly Right[]): readonly string[] {
  const known = new Set(others.map(String));
  const missing = rights.filter((right) => !known.has(String(right)));
  const byAction = [...groupBy(missing, ([action]) => action)];
  return [...groupBy(byAction, ([, ofAction]) => unique(ofAction.map(([, target]) => target)).join('\n'))].map(
    ([targetsText, group]) => {
      // The patterns are mostly snapshots and parameter groups, and a reader looks for the database.
      const targets = targetsText.split('\n').toSorted((a, b) => Number(a.includes('*')) - Number(b.includes('*')));
      const more = targets.length > MAX_NAMED_TARGETS ? ` and ${targets.length - MAX_NAMED_TARGETS} more` : '';
      return `${sign} ${group.map(([action]) => action).join(', ')} on ${targets.slice(0, MAX_NAMED_TARGETS).join(', ')}${more}`;
    },
  );
}

function listRights(config: Config): readonly Right[] {
  const target = createDeploymentTarget(config);
  return MAIN_FUNCTIONS.flatMap(({ name }) => getApplicationGrants(name, target))
    .flatMap((grant) =>
      listChangingActions(grant).flatMap((action) => listTargets(grant).map((one): Right => [action, one])),
    )
    .toSorted();
}

/** Only the names tell a drill's test record from the live one, which is in the same zone. */
function listTargets({ actions, resources, conditions = {} }: Grant): readonly string[] {
  const names = Object.values(conditions).flatMap((condition) => condition[RECORD_NAMES_KEY] ?? []);
  if (names.length > 0) return names;
  return resources.map((arn) => {
    const [, , , region, , ...rest] = arn.split(':');
    return `${actions.includes(SCALING_ACTION) ? 'EVERY ECS service' : rest.join(':')}${region && ` (${region})`}`;
  });
}
