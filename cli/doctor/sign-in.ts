import { bad, type DoctorFinding, ok, unknown, warn } from './finding.ts';

type Settings = Readonly<Record<string, string | undefined>>;

const AREA = 'signing in';

/**
 * Warns if the user's AWS sign-in depends on one of `homeRegions`, which may be down when it is needed. Inspects only
 * the given environment and profiles (AWS SDKs and tools reference guide, "Shared config and credentials files").
 */
export function checkSignInRegions(
  profiles: Readonly<Record<string, Settings>>,
  environment: Settings,
  homeRegions: readonly string[],
): readonly DoctorFinding[] {
  const profileName = environment['AWS_PROFILE'] ?? 'default';
  if (environment['AWS_PROFILE'] === undefined && environment['AWS_ACCESS_KEY_ID'] !== undefined) {
    return [
      environment['AWS_SESSION_TOKEN'] === undefined
        ? ok(AREA, 'keys of an IAM user, in the environment: they lean on no region')
        : unknown(AREA, {
            what: 'there is a session’s key in the environment, which does not say where it came from',
            means: 'once it has expired, a new one may need the region that is gone',
            todo: 'run this with AWS_PROFILE set to the profile that you sign in with',
          }),
    ];
  }
  return checkProfile(profiles, profileName, environment, homeRegions, []);
}

function checkProfile(
  profiles: Readonly<Record<string, Settings>>,
  profileName: string,
  environment: Settings,
  homeRegions: readonly string[],
  visitedProfiles: readonly string[],
): readonly DoctorFinding[] {
  const profile = profiles[profileName];
  if (profile === undefined || visitedProfiles.includes(profileName))
    return [createUnknownSignInFinding(`there is no profile ${profileName} in ~/.aws/config`)];
  const { role_arn: role, source_profile: sourceProfile } = profile;
  if (role !== undefined) {
    const region = environment['AWS_REGION'] ?? profile['region'] ?? 'us-east-1';
    const stsFinding = evaluateRegion(
      `the profile ${profileName} assumes ${role} through STS in ${region}`,
      region,
      homeRegions,
      {
        means: 'while that region is gone, no one gets a session of this role',
        todo: `set region in the profile ${profileName} to the one that Muster runs in`,
      },
    );
    return sourceProfile === undefined || sourceProfile === profileName
      ? [stsFinding]
      : [
          stsFinding,
          ...checkProfile(profiles, sourceProfile, environment, homeRegions, [...visitedProfiles, profileName]),
        ];
  }
  const ssoSessionName = profile['sso_session'];
  const ssoRegion =
    ssoSessionName === undefined ? profile['sso_region'] : profiles[`sso-session.${ssoSessionName}`]?.['sso_region'];
  if (ssoRegion !== undefined) {
    return [
      evaluateRegion(
        `the profile ${profileName} signs in through IAM Identity Center in ${ssoRegion}`,
        ssoRegion,
        homeRegions,
        {
          means: 'while that region is gone, no one can sign in, and only open sessions can approve',
          todo: 'give two approvers an IAM user for emergencies, with its own line in people.<name>.aws, and keep its keys safe',
        },
      ),
    ];
  }
  if (profile['aws_access_key_id'] !== undefined)
    return [ok(AREA, `the profile ${profileName} has keys of its own: they lean on no region`)];
  return [createUnknownSignInFinding(`the profile ${profileName} does not say how it gets its credentials`)];
}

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
