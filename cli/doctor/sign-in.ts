import { type CredentialSource, findCredentialSource, type Profiles, type Settings } from '../access/profiles.ts';
import { bad, type DoctorFinding, ok, unknown, warn } from './finding.ts';

const AREA = 'signing in';

/**
 * Warns if the user's first credentials depend on one of `homeRegions`, which may be down when they are needed. Inspects
 * only the given environment and profiles (AWS SDKs and tools reference guide, "Shared config and credentials files").
 */
export function checkSignInRegions(
  profiles: Profiles,
  environment: Settings,
  homeRegions: readonly string[],
): readonly DoctorFinding[] {
  const { AWS_PROFILE, AWS_ACCESS_KEY_ID, AWS_SESSION_TOKEN } = environment;
  if (AWS_PROFILE || !AWS_ACCESS_KEY_ID)
    return checkSource(findCredentialSource(profiles, AWS_PROFILE || 'default'), homeRegions);
  return [
    AWS_SESSION_TOKEN
      ? createSessionFinding('the environment')
      : ok(AREA, 'keys of an IAM user, in the environment: they lean on no region'),
  ];
}

function checkSource(source: CredentialSource, homeRegions: readonly string[]): readonly DoctorFinding[] {
  const subject = `the profile ${source.profile}`;
  switch (source.kind) {
    case 'identity-center':
      return [
        evaluateRegion(
          `${subject} signs in through IAM Identity Center in ${source.region}`,
          source.region,
          homeRegions,
          {
            means: 'while that region is gone, no command can sign in with this profile, even after aws sso login',
            todo: 'give two approvers an IAM user for emergencies, with its own line in people.<name>.aws, and keep its keys safe',
          },
        ),
      ];
    case 'keys':
      return [ok(AREA, `${subject} has keys of its own: they lean on no region`)];
    case 'session':
      return [createSessionFinding(subject)];
    case 'machine':
      return [];
    case 'missing':
      return [createUnknownSignInFinding(`there is no profile ${source.profile} in ~/.aws/config`)];
    case 'circular':
      return [createUnknownSignInFinding(`source_profile leads from ${subject} back to itself`)];
    case 'other':
      return [createUnknownSignInFinding(`${subject} does not say which region its credentials come from`)];
  }
}

/** Reports where this command's own sign-in assumed each role. That is home only if STS in `musterRegion` failed. */
export const checkAssumedRoles = (
  regionsByRole: ReadonlyMap<string, string>,
  musterRegion: string,
  homeRegions: readonly string[],
): readonly DoctorFinding[] =>
  [...regionsByRole].map(([role, region]) =>
    evaluateRegion(`you assumed ${role} through STS in ${region}`, region, homeRegions, {
      means: `STS in ${musterRegion} gave no session of this role, so you may get none while ${region} is gone`,
      todo: `check that this machine reaches STS in ${musterRegion}, and that your account and the role's have enabled that region and its STS`,
    }),
  );

const createSessionFinding = (place: string): DoctorFinding =>
  unknown(AREA, {
    what: `there is a session’s key in ${place}, which does not say where it came from`,
    means: 'once it has expired, a new one may need the region that is gone',
    todo: 'run this with AWS_PROFILE set to the profile that you sign in with, or find out which region your sign-in tool needs',
  });

const evaluateRegion = (
  what: string,
  region: string,
  homeRegions: readonly string[],
  advice: { readonly means: string; readonly todo: string },
): DoctorFinding =>
  homeRegions.includes(region) ? warn(AREA, { what: `${what}, which may be lost`, ...advice }) : ok(AREA, what);

const createUnknownSignInFinding = (what: string): DoctorFinding =>
  unknown(AREA, {
    what,
    means: 'it is unknown whether you can sign in while a region is gone',
    todo: 'find out where your credentials come from, before you need them',
  });

interface Statement {
  readonly Effect?: string;
  readonly Action?: string | readonly string[];
  readonly Condition?: Readonly<Record<string, Readonly<Record<string, string | readonly string[]>>>>;
}

/** Calls whose caller chooses the name of the session (STS API reference, `RoleSessionName`). */
const SESSION_NAMING_ACTIONS = ['sts:assumerole', 'sts:assumerolewithwebidentity'];
/** Policy variables that AWS sets, not the caller (IAM user guide, "IAM policy elements: Variables and tags"). */
const CALLER_VARIABLE_PATTERN = /^\$\{aws:(username|userid|PrincipalTag\/[^}]+)\}$/i;

/** Returns whether the trust policy ties every session name to the caller. An unrecognized condition does not count. */
export function enforcesSessionName(trustPolicy: string): boolean {
  const { Statement: statements = [] } = JSON.parse(trustPolicy) as {
    readonly Statement?: Statement | readonly Statement[];
  };
  const namingStatements = [statements]
    .flat()
    .filter((statement) => statement.Effect !== 'Deny' && allowsNamingSession(statement));
  return namingStatements.every(({ Condition = {} }) =>
    Object.entries(Condition).some(([operator, keys]) => {
      const [, sessionNames] = Object.entries(keys).find(([key]) => key.toLowerCase() === 'sts:rolesessionname') ?? [];
      const values = [sessionNames ?? []].flat();
      return (
        /^String(Equals|Like)$/.test(operator) &&
        values.length > 0 &&
        values.every((value) => CALLER_VARIABLE_PATTERN.test(value))
      );
    }),
  );
}

/** A statement without `Action` uses `NotAction`, which allows nearly everything, so it counts as a match. */
const allowsNamingSession = ({ Action }: Statement): boolean =>
  Action === undefined ||
  [Action].flat().some((pattern) => {
    const regexSource = pattern.toLowerCase().replaceAll('*', '.*').replaceAll('?', '.');
    return SESSION_NAMING_ACTIONS.some((action) => new RegExp(`^${regexSource}$`).test(action));
  });

export const evaluateTrustPolicy = (role: string, trustPolicy: string): DoctorFinding =>
  enforcesSessionName(trustPolicy)
    ? ok('roles', `${role}: its trust policy enforces the sessions’ names`)
    : bad('roles', {
        what: `${role}: the caller chooses the session name`,
        means: 'one person can approve as another on the command line',
        todo: `let each statement of its trust policy that allows sts:AssumeRole demand "StringEquals": {"sts:RoleSessionName": "\${aws:username}"}, or remove it from breakGlass.rolesWithNamedSessions`,
      });
