export type Settings = Readonly<Record<string, string | undefined>>;
/** The sections of ~/.aws/config and ~/.aws/credentials, as the SDK's `parseKnownFiles` returns them. */
export type Profiles = Readonly<Record<string, Settings>>;

/** Where a sign-in gets its first credentials. `machine` is a web identity, or the role of an instance or container. */
export type CredentialSource = { readonly profile: string } & (
  | { readonly kind: 'identity-center'; readonly region: string }
  | { readonly kind: 'keys' | 'session' | 'machine' | 'missing' | 'circular' | 'other' }
);

/** Follows `source_profile` to its end. Settings take precedence as in the SDK's `resolveProfileData`. */
export function findCredentialSource(
  profiles: Profiles,
  profile: string,
  visited: readonly string[] = [],
): CredentialSource {
  const settings = profiles[profile];
  if (settings === undefined) return { profile, kind: 'missing' };
  const { role_arn, source_profile, credential_source, aws_access_key_id, aws_session_token, sso_session } = settings;
  const isRole = role_arn && (source_profile || credential_source);
  if (aws_access_key_id && (visited.length > 0 || !isRole))
    return { profile, kind: aws_session_token ? 'session' : 'keys' };
  if (visited.includes(profile)) return { profile, kind: 'circular' };
  if (role_arn && source_profile) return findCredentialSource(profiles, source_profile, [...visited, profile]);
  if (credential_source || settings['web_identity_token_file']) return { profile, kind: 'machine' };
  const region = (sso_session ? profiles[`sso-session.${sso_session}`] : settings)?.['sso_region'];
  return region === undefined || settings['credential_process']
    ? { profile, kind: 'other' }
    : { profile, kind: 'identity-center', region };
}
