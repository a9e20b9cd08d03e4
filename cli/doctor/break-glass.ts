import { GetRoleCommand, IAMClient } from '@aws-sdk/client-iam';
import { parseKnownFiles } from '@smithy/core/config';
import { type MusterConnection, RemoteCommandError, sendForm } from '../../client/connection.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { findIdentity } from '../../core/base/people.ts';
import { refuseUnknownPrincipal } from '../../core/engine/principals.ts';
import { encodeCommandForm } from '../../lambdas/slack/encode-requests.ts';
import { findAccessProblem } from '../access/problems.ts';
import { getAssumedRoles } from '../access/sign-in.ts';
import { createCliClientConfig, describeIdentityFailure, readCallerIdentity } from '../aws-account.ts';
import { bad, type DoctorFinding, ok, runAwsCheck, warn } from './finding.ts';
import { createDoctorReport, type DoctorReport } from './report.ts';
import { checkAssumedRoles, checkSignInRegions, evaluateTrustPolicy } from './sign-in.ts';

/** Checks that the current user can operate Muster from a terminal while Slack is down. Makes only read calls. */
export async function checkBreakGlass(
  config: Config,
  region: string,
  connect: () => Promise<MusterConnection>,
): Promise<DoctorReport> {
  const homeRegions = [...new Set(Object.values(config.applications).map(({ home }) => home))];
  const regionFindings = checkSignInRegions(await parseKnownFiles({}), process.env, homeRegions);
  const checkAll = async (identity: DoctorFinding): Promise<readonly DoctorFinding[]> => [
    identity,
    await checkMusterResponds(region, connect),
    ...regionFindings,
    ...checkAssumedRoles(getAssumedRoles(), region, homeRegions),
    ...(await checkSessionRoles(config, region)),
  ];
  const findings = await readCallerIdentity(region).then(
    ({ arn }) => checkAll(checkIdentity(config, arn)),
    (error: unknown) => {
      const failure = bad('you', { ...describeIdentityFailure(error, region), means: NO_ACCESS_TEXT });
      // Each further call would fail for the same sign-in or proxy.
      return findAccessProblem(error) === undefined ? checkAll(failure) : [failure, ...regionFindings];
    },
  );
  return createDoctorReport(
    findings,
    'without Slack, type npx --no-install muster status; docs/on-call/no-slack.md, section "Slack is down", has the rest',
  );
}

const NO_ACCESS_TEXT = 'you can do nothing from the command line';

function checkIdentity(config: Config, arn: string): DoctorFinding {
  const area = 'you';
  const person = findIdentity(config, arn);
  if (person === undefined) {
    const { sentence, next } = refuseUnknownPrincipal(config, arn);
    return bad(area, { what: sentence, means: NO_ACCESS_TEXT, todo: next });
  }
  const identityText = `AWS says that you are ${arn}: ${person.name}`;
  if (person.approver) return ok(area, `${identityText}, who may approve`);
  const todo = 'nothing, if that is meant; else set approver in muster.yaml, and deploy';
  return warn(area, { what: identityText, means: 'you may ask for an operation, and not approve one', todo });
}

/** Sends the read-only command `may-deploy`, to test the whole path through the URL to the function behind it. */
async function checkMusterResponds(region: string, connect: () => Promise<MusterConnection>): Promise<DoctorFinding> {
  try {
    const connection = await connect();
    await sendForm(connection, encodeCommandForm({ text: 'may-deploy', triggerId: connection.createId() }));
    return ok('Muster', `${connection.url.host} answers you`);
  } catch (error) {
    if (!(error instanceof RemoteCommandError)) throw error;
    const means = 'without Slack no one can move an application';
    const todo = 'do what it says, then run npx --no-install muster doctor --break-glass again';
    return bad('Muster', { what: `${error.message} (${region})`, means, todo });
  }
}

/** Checks that each break-glass role enforces its session names. A caller who picks the name can impersonate an approver. */
export async function checkSessionRoles(config: Config, region: string): Promise<readonly DoctorFinding[]> {
  const iam = new IAMClient(createCliClientConfig(region));
  const roles = config.breakGlass?.rolesWithNamedSessions ?? [];
  const checks = roles.map((RoleName) =>
    runAwsCheck({
      area: 'roles',
      resource: `role ${RoleName}`,
      region,
      action: 'iam:GetRole',
      read: () => iam.send(new GetRoleCommand({ RoleName })),
      // IAM returns the policy "URL-encoded, compliant with RFC 3986" (IAM API reference, Role).
      evaluate: ({ Role }) => [
        evaluateTrustPolicy(RoleName, decodeURIComponent(Role?.AssumeRolePolicyDocument ?? '{}')),
      ],
      adviceIfAbsent: { means: 'no one can sign in with it', todo: 'remove it from breakGlass.rolesWithNamedSessions' },
    }),
  );
  return (await Promise.all(checks)).flat();
}
