import { GetRoleCommand, IAMClient } from '@aws-sdk/client-iam';
import { parseKnownFiles } from '@smithy/core/config';
import { type MusterConnection, RemoteCommandError, sendForm } from '../../client/connection.ts';
import { refuseUnknownPrincipal } from '../../core/approvals/principals.ts';
import { REGIONS } from '../../core/base/config/regions.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { findIdentity } from '../../core/base/people.ts';
import type { StatusData } from '../../core/status/data.ts';
import { encodeCommandForm } from '../../lambdas/slack/encode-requests.ts';
import { findAccessProblem } from '../access/problems.ts';
import { getAssumedRoles } from '../access/sign-in.ts';
import { createCliClientConfig, describeIdentityFailure, readCallerIdentity } from '../aws-account.ts';
import { bad, type DoctorFinding, ok, runAwsCheck, warn } from './finding.ts';
import { createDoctorReport, type DoctorReport } from './report.ts';
import { checkAssumedRoles, checkSignInRegions, evaluateTrustPolicy } from './sign-in.ts';

/**
 * Checks that the current user can operate Muster from a terminal while Slack is down. Makes only read calls. Without
 * `config`, it asks the deployed Muster for the home regions.
 */
export async function checkBreakGlass(
  config: Config | undefined,
  region: string,
  connect: () => Promise<MusterConnection>,
): Promise<DoctorReport> {
  const profiles = await parseKnownFiles({});
  const checkAll = async (identity: DoctorFinding): Promise<readonly DoctorFinding[]> => {
    const { finding, data } = await askMuster(config === undefined ? 'status' : 'may-deploy', region, connect);
    const homeRegions = listHomeRegions(config, region, data);
    return [
      identity,
      finding,
      ...checkSignInRegions(profiles, process.env, homeRegions),
      ...checkAssumedRoles(getAssumedRoles(), region, homeRegions),
      ...(config === undefined ? [] : await checkSessionRoles(config, region)),
    ];
  };

  const findings = await readCallerIdentity(region).then(
    ({ arn }) => checkAll(checkIdentity(config, arn)),
    (error: unknown) => {
      const failure = bad('you', { ...describeIdentityFailure(error, region), means: NO_ACCESS_TEXT });
      // Each further call would fail for the same sign-in or proxy.
      return findAccessProblem(error) === undefined
        ? checkAll(failure)
        : [failure, ...checkSignInRegions(profiles, process.env, listHomeRegions(config, region))];
    },
  );

  return createDoctorReport(
    findings,
    `without Slack, type npx --no-install muster status --region ${region}; docs/on-call/no-slack.md, section "Slack is down", has the rest`,
    config === undefined
      ? ["whether you may approve, and the roles' trust policies (both need this deployment's muster.yaml)"]
      : [],
  );
}

/** If neither the file nor Muster's status names the home regions, any region except Muster's may be one. */
function listHomeRegions(
  config: Config | undefined,
  musterRegion: string,
  status?: Partial<StatusData>,
): readonly string[] {
  if (config !== undefined) return Object.values(config.applications).map(({ home }) => home);
  return status?.applications?.map(({ home }) => home.region) ?? REGIONS.filter((region) => region !== musterRegion);
}

const NO_ACCESS_TEXT = 'you can do nothing from the command line';

function checkIdentity(config: Config | undefined, arn: string): DoctorFinding {
  const area = 'you';
  // Muster itself refuses a caller whom the deployed file does not list, so the next check finds that.
  if (config === undefined) return ok(area, `AWS says that you are ${arn}`);
  const person = findIdentity(config, arn);
  if (person === undefined) {
    const { sentence, next } = refuseUnknownPrincipal(config, arn);
    return bad(area, { what: sentence, means: NO_ACCESS_TEXT, todo: next });
  }
  const identityText = `AWS says that you are ${arn}: ${person.name}`;
  if (person.approver) return ok(area, `${identityText}, who may approve`);
  const todo = 'nothing, if that is meant; else set approver in muster.yaml, and deploy';
  return warn(area, { what: identityText, means: 'you may request an operation, but not approve one', todo });
}

/** Sends a read-only command, to test the whole path through the URL to the function behind it. */
async function askMuster(
  text: string,
  region: string,
  connect: () => Promise<MusterConnection>,
): Promise<{ readonly finding: DoctorFinding; readonly data?: object | undefined }> {
  try {
    const connection = await connect();
    const { data } = await sendForm(connection, encodeCommandForm({ text, triggerId: connection.createId() }));
    return { finding: ok('Muster', `${connection.url.host} answers you`), data };
  } catch (error) {
    if (!(error instanceof RemoteCommandError)) throw error;
    const means = 'without Slack you cannot move an application';
    const todo = 'do what it says, then run this command again';
    return { finding: bad('Muster', { what: `${error.message} (${region})`, means, todo }) };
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
