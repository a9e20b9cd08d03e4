import { formatLeadsTo } from '../../drivers/switch-state.ts';
import { quoteText } from '../../engine/format/block-kit.ts';
import type { ApplicationStatus } from './data.ts';

export function formatSwitches({ switches }: Pick<ApplicationStatus, 'switches'>): readonly string[] {
  const texts = (switches ?? []).map(
    ({ name, leadsTo, why }) =>
      `${name} ${leadsTo === null ? 'unknown' : `leads to ${formatLeadsTo({ leadsTo })}`}${why === null ? '' : ` (${quoteText(why, 100)})`}`,
  );
  return texts.length === 0 ? [] : [`• *Switches:* ${texts.join('; ')}.`];
}
