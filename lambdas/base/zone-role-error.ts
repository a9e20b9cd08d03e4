import { NO_ZONE_ROLE_CODE } from '../../core/base/config/zone-roles.ts';

/** STS gave no session of a zone's role. */
export class ZoneRoleError extends Error {
  override readonly name = NO_ZONE_ROLE_CODE;
  /** Makes `toCallFailure` see a refusal, so that no caller takes a silent STS for an outage of Route 53. */
  readonly $metadata = { httpStatusCode: 400 };
  readonly says: string;
  readonly why: 'denied' | 'silent';
  readonly what: string;
  readonly fix: string;

  constructor(why: ZoneRoleError['why'], what: string, fix: string, cause: unknown) {
    super(`${what}: ${fix}`, { cause });
    this.says = this.message;
    this.why = why;
    this.what = what;
    this.fix = fix;
  }
}

export const isZoneRoleError = (error: unknown): error is ZoneRoleError =>
  (error as { name?: unknown } | null)?.name === NO_ZONE_ROLE_CODE;
