import type { PlanChoice } from '../../engine/ledger/ledger.ts';

export type MemberChoice = Pick<PlanChoice, 'plan' | 'facts'>;

/** Returns the applications without which a member must not move. A forced move needs none, and saves what it can. */
export const listNeededPartners = ({ plan, facts }: MemberChoice): readonly string[] =>
  plan.forced ? [] : (facts.leftBehind ?? []).flatMap(({ part, name }) => (part === 'application' ? name : []));

/**
 * Returns the members that a group must leave out, each with the reason, so that no planned move separates a database
 * from its user. `staying` are the applications that remain at home, and `groupNames` all applications of the group.
 */
export function findHeldMembers(
  members: readonly MemberChoice[],
  staying: readonly string[],
  groupNames: readonly string[],
): ReadonlyMap<string, string> {
  const reasons = new Map<string, string>();
  const atHome = new Set(staying);
  // Iterating a Set also visits the members added during the loop, so a chain of shared databases stays together.
  for (const partner of atHome)
    for (const member of members) {
      const { application } = member.plan;
      if (atHome.has(application) || !listNeededPartners(member).includes(partner)) continue;
      const why = groupNames.includes(partner)
        ? 'is left out.'
        : `is not in this group. To move it alone: \`/dr promote ${application}\`.`;
      reasons.set(application, `It shares a database with ${partner}, which ${why}`);
      atHome.add(application);
    }
  return reasons;
}
