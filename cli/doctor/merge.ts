import { groupBy } from '../../core/base/group-by.ts';
import type { DoctorFinding } from './finding.ts';

/** A finding, and all areas in which it is the same. */
export interface MergedFinding extends Pick<DoctorFinding, 'status' | 'what'> {
  readonly areas: readonly string[];
  readonly means: string | undefined;
  readonly todo: string | undefined;
}

const APPLICATION_AREA = /^application /;

/** Returns an area's short name: that of its application, or else the area itself. */
export const formatAreaName = (area: string): string => area.replace(APPLICATION_AREA, '');

/** Hides the name of the area's application, but not as a part of a resource's name, such as `shop.example.com`. */
function hideApplicationName(text: string | undefined, area: string): string | undefined {
  if (!APPLICATION_AREA.test(area)) return text;
  return text?.replace(/(?<![^ (])[\w-]+(?=[,.:;)`]*(?: |$))/g, (word) =>
    word === formatAreaName(area) ? '<application>' : word,
  );
}

/** Merges findings that differ at most in the name of their application. */
export function mergeFindings(findings: readonly DoctorFinding[]): readonly MergedFinding[] {
  const listGeneralTexts = ({ area, what, means, todo }: DoctorFinding) =>
    [what, means, todo].map((text) => hideApplicationName(text, area));
  const groups = groupBy(findings, (finding) => JSON.stringify([finding.status, ...listGeneralTexts(finding)]));

  return [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const mergeText = (key: 'what' | 'means' | 'todo'): string | undefined =>
      others.every((other) => other[key] === first[key]) ? first[key] : hideApplicationName(first[key], first.area);
    return {
      status: first.status,
      areas: [...new Set([first, ...others].map(({ area }) => area))],
      // The placeholder suits a command, but not the subject of a sentence.
      what: (mergeText('what') ?? first.what).replace(/^<application>/, 'each of them'),
      means: mergeText('means')?.replaceAll('<application>', 'each of them'),
      todo: mergeText('todo'),
    };
  });
}

/** Merges items that differ only in an application's name or a URL, as in "the cold standby of blog, wiki". */
export function mergeNotChecked(items: readonly string[], areas: readonly string[]): readonly string[] {
  const names = areas.filter((area) => APPLICATION_AREA.test(area)).map(formatAreaName);
  const splitItems = items.map((item) => {
    const parts = item.split(/([ ()])/);
    const index = parts.findLastIndex((part) => names.includes(part) || /^https?:\/\//.test(part));
    if (index < 0) return { before: item, subject: '', after: '' };
    return { before: parts.slice(0, index).join(''), subject: parts[index], after: parts.slice(index + 1).join('') };
  });

  return [...groupBy(splitItems, ({ before, after }) => JSON.stringify([before, after])).values()].map(
    (group) => `${group[0]?.before}${group.map(({ subject }) => subject).join(', ')}${group[0]?.after}`,
  );
}
