import { expect } from 'vitest';
import { ACCOUNT } from '../../sandbox/world/world.ts';
import {
  type Asked,
  type Decision,
  evaluate,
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
  const denied: string[] = [];
  for (const one of needed) {
    const asked = { ...one, resource: filledIn(one.resource, known) };
    const says = (decision: Decision, who: string): void => {
      if (!decision.allowed) {
        denied.push(`${who}: ${one.action} on ${asked.resource} ${JSON.stringify(one.context)}: ${decision.why}`);
      }
    };
    const ownRole = (isEksDriver(one.by) ? undefined : muster.roleNameOf(`muster-${one.by}`)) ?? '';
    const own = one.role === undefined || one.role.name === ownRole;
    says(own ? evaluate(roles(one.by, one.role?.accountId), asked) : REFUSED, whoOf(one));
    if (one.action === 'sts:AssumeRole') says(mayAssume(asked, ownRole, trusted), `trust in ${one.by}`);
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

export async function expectCallsAllowed({ config, needed }: Recording): Promise<void> {
  expect(needed.length).toBeGreaterThan(10);
  expect(listDeniedCalls(needed, await synthesize(config)), 'calls that the deployed policies deny').toEqual([]);
}
