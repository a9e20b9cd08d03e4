import { ADVISORY_CHECK_IDS, READINESS_CHECK_IDS } from '../core/base/readiness-ids.ts';
import type { ReadinessCheck } from '../core/checks/check.ts';
import { ALL_CHECKS, CHECKS_BY_KIND, GENERAL_CHECKS, getReadinessCheck } from '../core/readiness/checks.ts';
import { renderTable, replaceSection } from './markdown.ts';

/** Returns the kinds of database, compute and traffic that have the check, or "all". */
function formatScope(check: ReadinessCheck): string {
  const isSame = (other: ReadinessCheck): boolean => (check.id === null ? other === check : other.id === check.id);
  const kinds = Object.entries(CHECKS_BY_KIND).filter(([, checks]) => checks.some(isSame));
  return kinds.length === 0 || GENERAL_CHECKS.some(isSame) ? 'all' : kinds.map(([kind]) => `\`${kind}\``).join(', ');
}

const COLUMNS = ['applies to', 'what it reads', 'why it matters'];
const toCells = (check: ReadinessCheck): readonly string[] => [formatScope(check), check.title, check.why];

/** Returns the page with today's lists of checks. People write its other sections. */
export function renderChecksPage(page: string): string {
  const hourly = READINESS_CHECK_IDS.map((id) => [`\`${id}\``, ...toCells(getReadinessCheck(id))]);
  const doctorOnly = [...new Set(ALL_CHECKS)].filter(({ id }) => id === null).map(toCells);
  const advisory = `${ADVISORY_CHECK_IDS.map((id) => `\`${id}\``).join(', ')}.`;

  const withHourly = replaceSection(page, 'The hourly checks', renderTable(['check', ...COLUMNS], hourly));
  const withAdvisory = replaceSection(withHourly, 'Checks that never prevent an automatic failover', advisory);
  return replaceSection(withAdvisory, 'Checks that only `doctor` runs', renderTable(COLUMNS, doctorOnly));
}
