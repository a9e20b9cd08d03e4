import { capitalize } from '../../core/engine/format/text.ts';
import type { DoctorFinding, FindingStatus } from './finding.ts';

export interface DoctorReport {
  readonly ready: boolean;
  /** The next action, in words. */
  readonly next: string;
  readonly findings: readonly DoctorFinding[];
}

const STATUS_SYMBOLS: Readonly<Record<FindingStatus, string>> = {
  ok: '✓',
  warn: '!',
  bad: '✗',
  unknown: '?',
  skipped: '-',
};

/** Ready only if nothing is wrong and nothing was left unchecked: decisions fail closed. */
export function createDoctorReport(findings: readonly DoctorFinding[], nextActionIfReady: string): DoctorReport {
  const worst =
    findings.find((finding) => finding.status === 'bad') ?? findings.find((finding) => finding.status === 'unknown');
  // What to do may begin with a command, which has no capital letter.
  const next =
    worst === undefined ? nextActionIfReady : `${worst.what.replace(/\.$/, '')}. What to do: ${worst.todo ?? 'fix it'}`;
  return { ready: worst === undefined, next, findings };
}

export function formatDoctorReport({ ready, next, findings }: DoctorReport): string {
  const areas = [...new Set(findings.map((finding) => finding.area))];
  const lines = areas.flatMap((area) => [
    '',
    capitalize(area),
    ...findings.filter((finding) => finding.area === area).flatMap(formatFinding),
  ]);
  const countFindings = (status: FindingStatus): number =>
    findings.filter((finding) => finding.status === status).length;
  const skippedText = countFindings('skipped') === 0 ? '' : `  ${countFindings('skipped')} - (skipped)`;
  const countsLine = `${countFindings('ok')} ✓  ${countFindings('warn')} !  ${countFindings('bad')} ✗  ${countFindings('unknown')} ? (could not be checked)${skippedText}`;
  return [...lines, '', countsLine, `${ready ? 'READY.' : 'NOT READY.'} Next: ${next}`].join('\n').trimStart();
}

function formatFinding({ status, what, means, todo }: DoctorFinding): string[] {
  return [
    `  ${STATUS_SYMBOLS[status]} ${what}`,
    ...(means === undefined ? [] : [`      means: ${means}`]),
    ...(todo === undefined ? [] : [`      do:    ${todo}`]),
  ];
}
