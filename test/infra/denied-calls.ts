import { expect } from 'vitest';
import { parseRoleAccount, ZONE_SESSION_POLICY } from '../../core/base/config/zone-roles.ts';
import { ZONE_ROLES_SID, ZONE_WRITE_ROLES_SID } from '../../infra/grants/zone-roles.ts';
import { ACCOUNT } from '../../sandbox/world/world.ts';
import {
  type Asked,
  type Decision,
  evaluate,
  list,
  type Statement,
  type Trust,
  trusts,
} from '../../simulator/aws/policy-evaluator.ts';
import { filledIn } from './call-rights.ts';
import type { Needed, Recording } from './recorded-calls.ts';
import { knownOf, synthesize, type Templates } from './template.ts';

/** The scenarios' clusters have the same name in both regions. */
const isEksDriver = (name: string): boolean => name.startsWith('eks-');

/** Returns the statements of a function's role, its own or the one in another account. */
type Roles = (name: string, account?: string) => readonly Statement[];
export const rolesOf =
  ({ muster, eks, others }: Templates): Roles =>
  (name, account) => {
    if (isEksDriver(name)) return eks.flatMap((template) => template.grantsOf(`muster-${name}`));
    if (account === undefined) return muster.grantsOf(`muster-${name}`);
    const own = muster.roleNameOf(`muster-${name}`);
    return (own === undefined ? undefined : others.get(account)?.access.role(own)?.grants) ?? [];
  };

/** Whom the roles of another account trust. */
type Trusted = (account: string, role: string) => readonly Trust[];
export const trustedBy =
  ({ others }: Templates): Trusted =>
  (account, role) =>
    others.get(account)?.access.role(role)?.trust ?? [];

/** Returns every call that AWS would refuse, with the reason. */
export function listDeniedCalls(
  needed: readonly Needed[],
  templates: Templates,
  trusted: Trusted = trustedBy(templates),
): readonly string[] {
  const { muster } = templates;
  const roles = rolesOf(templates);
  const known = knownOf(muster);
  const listAssumed = (name: string, sid: string): readonly string[] =>
    roles(name).flatMap(({ Sid, Resource }) => (Sid === sid ? list(Resource) : []));
  const zoneRoles = listAssumed('readiness', ZONE_ROLES_SID);
  const writeRoles = listAssumed('step-switch-traffic', ZONE_WRITE_ROLES_SID);
  const denied: string[] = [];
  for (const one of needed) {
    const asked = { ...one, resource: filledIn(one.resource, known) };
    const says = (decision: Decision, who: string): void => {
      if (!decision.allowed) {
        denied.push(`${who}: ${one.action} on ${asked.resource} ${JSON.stringify(one.context)}: ${decision.why}`);
      }
    };
    const ownRole = (isEksDriver(one.by) ? undefined : muster.roleNameOf(`muster-${one.by}`)) ?? '';
    // No stack of Muster creates a zone's role. Its session policy decides, and the simulator's STS judges its trust.
    const { role } = one;
    const isSessionOf = (arn: string): boolean =>
      parseRoleAccount(arn) === role?.accountId && arn.endsWith(`/${role.name}`);
    // test/sim/access/zone-write.test.ts compares these changes with the template for the zone's owner.
    if (writeRoles.some(isSessionOf) && one.action === 'route53:ChangeResourceRecordSets') continue;
    if (zoneRoles.some(isSessionOf)) {
      says(evaluate(JSON.parse(ZONE_SESSION_POLICY).Statement, asked), whoOf(one));
      continue;
    }
    const own = one.role === undefined || one.role.name === ownRole;
    says(own ? evaluate(roles(one.by, one.role?.accountId), asked) : REFUSED, whoOf(one));
    if (one.action === 'sts:AssumeRole' && ![...zoneRoles, ...writeRoles].includes(asked.resource))
      says(mayAssume(asked, ownRole, trusted), `trust in ${one.by}`);
  }
  return denied;
}

const whoOf = ({ by, role }: Needed): string => (role === undefined ? by : `${by} in ${role.accountId}`);

/** A call with a role that belongs to another function. */
const REFUSED: Decision = { allowed: false, why: 'no statement allows it' };

/** Checks the trust of the other account: its role must trust the function's role, with this external id. */
function mayAssume({ resource, context }: Asked, ownRole: string, trusted: Trusted): Decision {
  const [, , , , account = '', role = ''] = resource.split(':');
  const statements = trusted(account, role.replace(/^role\//, ''));
  return trusts(statements, `arn:aws:iam::${ACCOUNT}:role/${ownRole}`, context);
}

export async function expectCallsAllowed({ config, needed }: Recording, { isValidated = false } = {}): Promise<void> {
  expect(needed.length).toBeGreaterThan(10);
  expect(
    listDeniedCalls(needed, await synthesize(config, { isValidated })),
    'calls that the deployed policies deny',
  ).toEqual([]);
}
