import * as v from 'valibot';
import type { Side } from '../../base/side.ts';
import {
  type CheckContext,
  type CheckOutcome,
  fail,
  ignoreAbsent,
  runCheckSafely,
  skip,
  warn,
} from '../../checks/check.ts';
import { formatFindingId } from '../../checks/finding-ids.ts';
import type { ServiceOfKind } from '../rules.ts';
import { getQualifier, listRecordedProvisions, PROVISIONED_TAG_PREFIX } from './provisioned.ts';

/** AWS's own tags do not count (Tagging AWS Resources, "Tag naming limits and requirements"). */
const MAX_TAGS = 50;

const TagsResponse = v.object({ Tags: v.optional(v.record(v.string(), v.string()), {}) });
const ReservationResponse = v.object({ ReservedConcurrentExecutions: v.optional(v.number()) });
const ProvisionedResponse = v.object({
  ProvisionedConcurrencyConfigs: v.optional(v.array(v.object({ FunctionArn: v.string() })), []),
});

async function checkFunction(
  context: CheckContext,
  region: string,
  name: string,
  Resource: string,
): Promise<CheckOutcome[]> {
  const { read, mayLackProvisioned } = context;
  const [subject, request] = [`${name} in ${region}`, { region, input: { FunctionName: name } }];
  const { Tags } = await read({ action: 'lambda:ListTags', region, input: { Resource }, schema: TagsResponse });
  const listed = await read({
    ...request,
    action: 'lambda:ListProvisionedConcurrencyConfigs',
    schema: ProvisionedResponse,
  });
  const qualifiers = listed.ProvisionedConcurrencyConfigs.map(({ FunctionArn }) => getQualifier(FunctionArn));
  const removed = listRecordedProvisions(Tags).filter(({ qualifier }) => !qualifiers.includes(qualifier));
  if (qualifiers.length + removed.length === 0) return [];

  const id = formatFindingId({ kind: 'has-provisioned', subject: region });
  const outcomes: CheckOutcome[] = [
    {
      verdict: 'warn',
      id,
      what: `functions in ${region} have provisioned concurrency`,
      fix: 'none is needed',
      isSettled: true,
    },
  ];

  const keys = new Set([...Object.keys(Tags), ...qualifiers.map((qualifier) => PROVISIONED_TAG_PREFIX + qualifier)]);
  const excess = [...keys].filter((key) => !key.startsWith('aws:')).length - MAX_TAGS;
  if (excess > 0) {
    const what = `Muster cannot stop ${subject}, because it has no room for the tags that record its provisioned concurrency`;
    const failOrWarn = context.isStoppedWhenPlanned ? fail : warn;
    outcomes.push(failOrWarn(`tags-full ${subject}`, what, `remove ${excess} of the function’s tags`));
  }

  if (removed.length === 0) return outcomes;
  if (mayLackProvisioned) return [...outcomes, skip(`unprovisioned ${subject} `)];
  const reservation = await read({ ...request, action: 'lambda:GetFunctionConcurrency', schema: ReservationResponse });
  if (reservation.ReservedConcurrentExecutions === 0) return outcomes;

  const warnings = removed.map(({ qualifier, count = 'COUNT' }) => {
    const what = `${subject} lacks the provisioned concurrency of ${qualifier} since a stop, and CloudFormation cannot update that alias`;
    const put = `aws lambda put-provisioned-concurrency-config --region ${region} --function-name ${name} --qualifier ${qualifier} --provisioned-concurrent-executions ${count}`;
    const fix = `run \`${put}\`, then remove the function’s tag ${PROVISIONED_TAG_PREFIX}${qualifier}. Lambda refuses the command during a canary, or above the reserved concurrency`;
    return warn(`unprovisioned ${subject} ${qualifier}`, what, fix);
  });
  return [...outcomes, ...warnings];
}

/** Records for plans that a region has provisioned concurrency. Finds what a stop could not record, or a start has not restored. */
export async function checkProvisioned(
  context: CheckContext,
  service: ServiceOfKind<'lambda'>,
  side: Side,
): Promise<readonly CheckOutcome[]> {
  const { app, means } = context;
  // Only the hourly run knows the account for a function's ARN, and whether a restore is still to come.
  if (means?.askedBy !== 'readiness') return [];
  const arnPrefix = `arn:${means.partition}:lambda:${app[side]}:${app.account?.id ?? means.account}:function:`;

  const outcomes: CheckOutcome[] = [];
  for (const name of service[side].functions) {
    // Another check names a function that is missing.
    const check = async () => (await ignoreAbsent(checkFunction(context, app[side], name, arnPrefix + name))) ?? [];
    outcomes.push(...(await runCheckSafely(check)));
  }
  return outcomes;
}
