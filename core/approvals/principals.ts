import type { Config } from '../base/config/schema.ts';
import { findUnprovenSessionRole, formatApproverNames } from '../base/people.ts';
import { type Refusal, refuse } from '../base/refusals.ts';

export function refuseUnknownPrincipal(config: Config, principal: string): Refusal {
  const role = findUnprovenSessionRole(config, principal);
  return role === undefined
    ? refuse('principal-unknown', { principal, approvers: formatApproverNames(config) })
    : refuse('session-unproven', { principal, role });
}
