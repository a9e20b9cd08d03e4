import * as v from 'valibot';
import { formatRoleArn, getAccessStackName } from '../base/access.ts';
import { groupBy } from '../base/group-by.ts';
import { mayMove } from '../base/mode.ts';
import { getStateMachineName } from '../base/names.ts';
import { fillPlaceholders } from '../base/placeholders.ts';
import {
  type CheckContext,
  type CheckOutcome,
  fail,
  isPermissionDenied,
  type Means,
  markNotChecked,
  PASS,
  pass,
  type ReadAws,
  type ReadinessCheck,
  runCheckSafely,
  warn,
} from './check.ts';
import type { NeededRight } from './needed-right.ts';

export const OWN_RIGHTS_CHECK = {
  id: 'own-rights',
  title: 'Muster’s own rights, once a day',
  why: 'A promote pauses at the first change that a policy denies, perhaps after the writer has moved.',
} as const;

export const RESTORE_FIX =
  'CloudFormation’s drift detection on the stack muster shows what was deleted or changed. Restore that: a deployment of the same template does not';

/** Returns the ARN of a state machine's role. */
export function readMachineRole(
  read: ReadAws,
  { partition, account, prefix }: Means,
  region: string,
  kind: string,
): Promise<string> {
  const name = getStateMachineName(prefix, kind);
  return read({
    action: 'states:DescribeStateMachine',
    region,
    input: { stateMachineArn: `arn:${partition}:states:${region}:${account}:stateMachine:${name}` },
    schema: v.pipe(
      v.object({ roleArn: v.string() }),
      v.transform(({ roleArn }) => roleArn),
    ),
    ifMissing: { what: `the state machine ${name} does not exist in ${region}`, fix: RESTORE_FIX },
  });
}

const BoundaryDetail = v.optional(v.object({ AllowedByPermissionsBoundary: v.optional(v.boolean()) }));
const Evaluation = v.object({
  EvalResourceName: v.optional(v.string()),
  EvalDecision: v.string(),
  OrganizationsDecisionDetail: v.optional(v.object({ AllowedByOrganizations: v.optional(v.boolean()) })),
  PermissionsBoundaryDecisionDetail: BoundaryDetail,
  ResourceSpecificResults: v.optional(
    v.array(
      v.object({
        EvalResourceName: v.string(),
        EvalResourceDecision: v.string(),
        PermissionsBoundaryDecisionDetail: BoundaryDetail,
      }),
    ),
    [],
  ),
});
type Evaluation = v.InferOutput<typeof Evaluation>;
const Simulation = v.object({
  IsTruncated: v.optional(v.literal(false)),
  EvaluationResults: v.pipe(v.array(Evaluation), v.nonEmpty()),
});

/** Actions without which a forced promote still gets users served. Their denial is only a warning. */
const DISPENSABLE_ACTION_PATTERN =
  /:(SwitchoverGlobalCluster|RemoveFromGlobalCluster|AddTagsToResource|UpdateHealthCheck|DeleteObject|Publish|SendTaskSuccess)$/;
const FINDING_PREFIX = 'right ';

interface Denial {
  readonly role: string;
  readonly action: string;
  readonly arn: string;
  readonly cause: string;
  readonly isVital: boolean;
  readonly isFailbackOnly: boolean;
}

function findCompanyDenial(evaluation: Evaluation): string | undefined {
  if (evaluation.OrganizationsDecisionDetail?.AllowedByOrganizations === false)
    return 'a service control policy denies it';
  if (evaluation.PermissionsBoundaryDecisionDetail?.AllowedByPermissionsBoundary === false)
    return 'the permissions boundary denies it';
  return undefined;
}

async function simulateRight(
  { app, appName, read: readApp, readMusterAccount }: CheckContext,
  means: Means,
  right: NeededRight,
): Promise<readonly Denial[]> {
  const read = right.account === null ? readMusterAccount : readApp;
  const arnsOfApp = Object.entries(right.appNamesByArn).flatMap(([arn, names]) => (names.includes(appName) ? arn : []));
  if (read === undefined || arnsOfApp.length === 0) return [];
  const account = right.account ?? means.account;
  const fill = <T>(data: T): T => fillPlaceholders(data, { ...means, account });
  const roleArn =
    right.role === null
      ? await readMachineRole(read, means, app.standby, 'promote')
      : formatRoleArn(means.partition, account, right.rolePath, fill(right.role));
  const role = `${roleArn.split('/').at(-1)}${right.account === null ? '' : ` of account ${account}`}`;
  // IAM does not report which context keys a service control policy needs, so supply the most common ones.
  const context = {
    ...fill(right.context),
    'aws:RequestedRegion': right.region,
    'aws:PrincipalArn': roleArn,
    'aws:PrincipalAccount': account,
  };
  const { action } = right;
  const allArns = fill(Object.keys(right.appNamesByArn));
  const { EvaluationResults: evaluations } = await read({
    action: 'iam:SimulatePrincipalPolicy',
    region: 'us-east-1',
    input: {
      PolicySourceArn: roleArn,
      MaxItems: 1_000,
      ActionNames: [action],
      ResourceArns: allArns,
      ContextEntries: Object.entries(context).map(([ContextKeyName, value]) => ({
        ContextKeyName,
        ContextKeyType: typeof value === 'string' ? 'string' : 'stringList',
        ContextKeyValues: [value].flat(),
      })),
    },
    schema: Simulation,
    ifMissing: {
      what: `the role ${role}, which a ${right.isFailbackOnly ? 'failback' : 'promote'} needs, does not exist`,
      fix:
        right.account === null
          ? `npx cdk deploy --all. If the role was deployed before: ${RESTORE_FIX}`
          : `npx cdk deploy ${getAccessStackName(account)} with credentials of account ${account}`,
    },
  });
  return fill(arnsOfApp).flatMap((arn) =>
    evaluations.flatMap((evaluation) => {
      // IAM returns either one result per action with nested resource results, or one result per resource. Handle both.
      const { EvalResourceName: name = arn, ResourceSpecificResults: results, EvalDecision } = evaluation;
      const ownResult = results.find(({ EvalResourceName }) => EvalResourceName === arn);
      if (ownResult === undefined && name !== arn && allArns.includes(name)) return [];
      const decision = ownResult?.EvalResourceDecision ?? EvalDecision;
      const isVital =
        !right.isFailbackOnly && arn.split(':')[3] !== app.home && !DISPENSABLE_ACTION_PATTERN.test(action);
      const companyDenial = findCompanyDenial({ ...evaluation, ...ownResult });
      // For failback-only actions, report only denials by company policies. These actions are simulated on wildcard
      // ARNs, which Muster's own role may deny in part to protect another application.
      if (right.isFailbackOnly && companyDenial === undefined) return [];
      const cause =
        companyDenial ?? (decision === 'explicitDeny' ? 'a policy denies it' : 'no policy of the role allows it');
      return decision === 'allowed'
        ? []
        : { role, action, arn, isVital, cause, isFailbackOnly: right.isFailbackOnly === true };
    }),
  );
}

const MAX_NAMED_ROLES = 4;

/** Returns one finding for each action, however many roles and resources it concerns. */
const describeDenials = (denials: readonly Denial[]): readonly CheckOutcome[] =>
  [...groupBy(denials, ({ action }) => action)].flatMap(([action, same]) => {
    const worst = same.find(({ isVital }) => isVital) ?? same[0];
    if (worst === undefined) return [];
    const roles = [...new Set([worst, ...same].map(({ role }) => role))];
    const more = roles.length > MAX_NAMED_ROLES ? ` and ${roles.length - MAX_NAMED_ROLES} more` : '';
    return (worst.isVital ? fail : warn)(
      `${FINDING_PREFIX}${action}`,
      `${action} is denied to the role${roles.length > 1 ? 's' : ''} ${roles.slice(0, MAX_NAMED_ROLES).join(', ')}${more} on ${worst.arn}: ${worst.cause}, says IAM’s simulation${worst.isFailbackOnly ? '. A failback may need it, but no promote does' : ''}`,
      'ask the owner of that policy to allow this action to this role. If muster.yaml has changed, deploy it. Muster asks IAM again within the hour. The simulation lacks tags and the organisation’s id: if the policy depends on them, only a live drill tells',
    );
  });

/** Asks IAM whether each role may make its calls in a move. If IAM does not respond, the previous findings are kept. */
export const ownRightsCheck: ReadinessCheck = {
  ...OWN_RIGHTS_CHECK,
  run: async (context) => {
    const { means } = context;
    if (means === undefined || !mayMove(context.app)) return [];
    const sinceThen =
      means.askedBy === 'readiness' ? [markNotChecked('changes of Muster’s rights since their daily check')] : [];
    const { rights } = means;
    if (rights === 'passed-today') return [PASS, ...sinceThen];
    if (rights === 'not-due') return [postpone('Muster’s rights', 'their daily check is not yet due')];
    const denials: Denial[] = [];
    const problems: CheckOutcome[] = [];
    for (const right of rights) {
      const outcomes = await runCheckSafely(async () => {
        denials.push(...(await simulateRight(context, means, right)));
        return [];
      });
      problems.push(...outcomes);
      if (outcomes.some(isPermissionDenied)) break;
    }
    const findings = [
      ...describeDenials(denials),
      ...problems.map((problem) => keepLastResult(problem, 'Muster’s rights')),
    ];
    return findings.length > 0 ? findings : [pass('IAM’s simulation allows every change of a promote'), ...sinceThen];
  },
};

const UNANSWERED_SUFFIX = ', so the last result stands';

const postpone = (subject: string, why: string): CheckOutcome => ({
  verdict: 'pass',
  skippedIdPrefix: '',
  notChecked: `${subject} (${why}${UNANSWERED_SUFFIX})`,
});

/** Converts a "no response" outcome to "not checked", which keeps the check's earlier findings. Returns others unchanged. */
export const keepLastResult = (outcome: CheckOutcome, subject: string): CheckOutcome =>
  outcome.verdict === 'unknown' && outcome.id.startsWith('silent ') ? postpone(subject, outcome.what) : outcome;

/** Returns whether to check the IAM permissions now: in the first run of each UTC day, and in every run until they pass. */
export const areRightsDue = (
  last: { readonly passed: readonly string[]; readonly notChecked?: readonly string[] },
  lastRunStart_ms: number,
  now: string,
): boolean =>
  !last.passed.includes(OWN_RIGHTS_CHECK.id) ||
  (last.notChecked ?? []).some((text) => text.includes(UNANSWERED_SUFFIX)) ||
  lastRunStart_ms < Date.parse(now.slice(0, 10));
