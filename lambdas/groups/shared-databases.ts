import type { GroupRequest } from '../../core/events/group-request.ts';
import { hasYetToComeHome } from '../../core/evidence/earlier-waves.ts';
import {
  findHeldMembers,
  formatHeldReason,
  listNeededPartners,
  type MemberChoice,
} from '../../core/groups/shared-databases.ts';
import { findIntendedRegion } from '../../core/operation/intent.ts';
import { findApprovedRound } from '../../core/operation/operation.ts';
import { isMove, isMoveFromHome, type Plan } from '../../core/plan/plan.ts';
import { tryCall } from '../base/errors.ts';
import type { Dependencies } from '../ledger/dependencies.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';

type Records = Pick<Dependencies, 'config' | 'ledger'>;

/**
 * Returns whether a member can move although this partner is not requested with it. For a promote, an approved move of
 * the partner is enough. A wave's partner must be home already, because its own failback may take hours.
 */
async function isPartnerAhead({ config, ledger }: Records, partner: string, plan: Plan): Promise<boolean> {
  const result = await tryCall(loadOperationsBackTo(ledger, partner));
  if (!result.ok) return false;

  const { operations } = result.value;
  const app = config.applications[partner];
  if (!isMoveFromHome(plan)) return app === undefined || !hasYetToComeHome(app, operations, undefined);

  const running = operations.find((one) => one.ended === undefined && isMove(one.plan) && findApprovedRound(one));
  return (running?.plan.to ?? findIntendedRegion(operations)) === plan.to;
}

/** Leaves out each member whose planned move would separate a database from its user. */
export async function keepSharedDatabasesTogether(
  records: Records,
  group: GroupRequest,
  choices: readonly MemberChoice[],
): Promise<GroupRequest> {
  const { members, leftOut } = group;
  const toNames = (entries: readonly { readonly application: string }[]) => entries.map((one) => one.application);
  const moving = choices.filter(({ plan }) => toNames(members).includes(plan.application));
  const plan = moving[0]?.plan;
  if (plan === undefined) return group;

  const needs = moving.map((choice) => ({
    application: choice.plan.application,
    partners: listNeededPartners(records.config, choice),
  }));
  const arriving = toNames([...members, ...leftOut.filter(({ isInStandby }) => isInStandby)]);
  const others = [...new Set(needs.flatMap(({ partners }) => partners))].filter((name) => !arriving.includes(name));
  const areAhead = await Promise.all(others.map((name) => isPartnerAhead(records, name, plan)));
  const holders = findHeldMembers(
    needs,
    others.filter((_, index) => !areAhead[index]),
  );

  const held = members.flatMap(({ application, wave }) => {
    const partner = holders.get(application);
    return partner === undefined ? [] : { application, wave, why: formatHeldReason(group, application, partner) };
  });
  return {
    ...group,
    members: members.filter(({ application }) => !holders.has(application)),
    leftOut: [...leftOut, ...held],
  };
}
