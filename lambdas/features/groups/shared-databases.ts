import type { GroupRequest } from '../../../core/engine/groups/group-request.ts';
import { findIntendedRegion } from '../../../core/engine/intent.ts';
import { findApprovedRound } from '../../../core/engine/operation.ts';
import {
  findHeldMembers,
  listNeededPartners,
  type MemberChoice,
} from '../../../core/features/groups/shared-databases.ts';
import { isMove } from '../../../core/plan/plan.ts';
import { tryCall } from '../../base/errors.ts';
import type { Ledger } from '../../engine/ledger.ts';
import { loadOperationsBackTo } from '../../engine/recent-operations.ts';

/** Returns the region to which an approved move takes the application, or has taken it. Undefined if none is known. */
async function readDestination(ledger: Ledger, application: string): Promise<string | undefined> {
  const result = await tryCall(loadOperationsBackTo(ledger, application));
  const operations = result.ok ? result.value.operations : [];
  const running = operations.find((one) => one.ended === undefined && isMove(one.plan) && findApprovedRound(one));
  return running?.plan.to ?? findIntendedRegion(operations);
}

/** Leaves out each member whose planned move would separate a database from its user. */
export async function keepSharedDatabasesTogether(
  ledger: Ledger,
  group: GroupRequest,
  choices: readonly MemberChoice[],
): Promise<GroupRequest> {
  const { members, leftOut } = group;
  const toNames = (entries: readonly { readonly application: string }[]) => entries.map((one) => one.application);
  const moving = choices.filter(({ plan }) => toNames(members).includes(plan.application));
  const arriving = toNames([...members, ...leftOut.filter(({ isInStandby }) => isInStandby)]);
  const others = [...new Set(moving.flatMap(listNeededPartners))].filter((name) => !arriving.includes(name));
  const destinations = await Promise.all(others.map((name) => readDestination(ledger, name)));
  const staying = others.filter((_, index) => destinations[index] !== moving[0]?.plan.to);
  const reasons = findHeldMembers(moving, staying, toNames([...members, ...leftOut]));
  const held = members.flatMap(({ application, wave }) => {
    const why = reasons.get(application);
    return why === undefined ? [] : { application, wave, why };
  });
  return {
    ...group,
    members: members.filter(({ application }) => !reasons.has(application)),
    leftOut: [...leftOut, ...held],
  };
}
