import { formatLeadsTo } from '../drivers/switch-state.ts';
import type { Placement } from '../plan/placement/placement.ts';
import { quoteText } from '../wording/block-kit.ts';
import type { ApplicationStatus, SwitchStatus } from './data.ts';

export const toSwitchStatuses = (switches: NonNullable<Placement['switches']>): readonly SwitchStatus[] =>
  Object.entries(switches).map(([name, observed]) =>
    observed.known
      ? { name, leadsTo: observed.value.leadsTo, why: observed.value.problems?.join('; ') ?? null }
      : { name, leadsTo: null, why: observed.why },
  );

export function formatSwitches({ switches }: Pick<ApplicationStatus, 'switches'>): readonly string[] {
  const texts = (switches ?? []).map(
    ({ name, leadsTo, why }) =>
      `${name} ${leadsTo === null ? 'unknown' : `points to ${formatLeadsTo({ leadsTo })}`}${why === null ? '' : ` (${quoteText(why, 100)})`}`,
  );
  return texts.length === 0 ? [] : [`• *Switches:* ${texts.join('; ')}.`];
}
