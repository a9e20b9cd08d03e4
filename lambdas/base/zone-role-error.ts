import { isOptInRegion } from '../../core/base/config/regions.ts';
import { NO_ZONE_ROLE_CODE, parseRoleAccount } from '../../core/base/config/zone-roles.ts';

/** STS gave no session of a zone's role. */
export class ZoneRoleError extends Error {
  override readonly name = NO_ZONE_ROLE_CODE;
  /** For `toCallFailure`. A step repeats a call that failed, and asks people about one that was refused. */
  readonly $metadata: { readonly httpStatusCode: number };
  readonly says: string;
  readonly why: 'denied' | 'silent';
  readonly what: string;
  readonly fix: string;

  constructor(why: ZoneRoleError['why'], what: string, fix: string, cause: unknown) {
    super(`${what}: ${fix}`, { cause });
    this.$metadata = { httpStatusCode: why === 'silent' ? 503 : 400 };
    this.says = this.message;
    this.why = why;
    this.what = what;
    this.fix = fix;
  }
}

/**
 * STS must be active in the role's account, whatever the caller's account has (IAM User Guide, "Manage AWS STS in an AWS
 * Region"). Its refusal has the status 403, so call this before looking for a denial.
 */
export function throwIfStsInactive(error: unknown, zoneRole: string, region: string): void {
  if ((error as { name?: unknown } | null)?.name !== 'RegionDisabledException') return;
  const fix = `${isOptInRegion(region) ? 'enable' : 'activate STS in'} ${region} for account ${parseRoleAccount(zoneRole)}`;
  throw new ZoneRoleError('denied', `STS in ${region} is not active for ${zoneRole}`, fix, error);
}

export const isZoneRoleError = (error: unknown): error is ZoneRoleError =>
  (error as { name?: unknown } | null)?.name === NO_ZONE_ROLE_CODE;
