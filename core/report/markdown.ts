import { escapeMarkdown } from '../base/escape-markdown.ts';
import { withInstalledManual } from '../base/manual-path.ts';
import type { OperationReport } from './content.ts';
import { buildReportSections, type ReportSection } from './sections.ts';

/** Renders the report as GitHub-flavoured Markdown, for a wiki or a ticket. */
export function renderReportMarkdown(report: OperationReport): string {
  const sections = buildReportSections(report).map((section) => `## ${section.title}\n\n${formatContent(section)}`);
  return withInstalledManual(`${[`# Report: ${escapeMarkdown(report.title)}`, ...sections].join('\n\n')}\n`);
}

function formatContent({ content }: ReportSection): string {
  switch (content.kind) {
    case 'facts':
      return content.rows.map(([name, value]) => `- **${name}:** ${escapeMarkdown(value)}`).join('\n');
    case 'list':
      return content.items.map((item) => `- ${escapeMarkdown(item)}`).join('\n');
    case 'instructions':
      return content.steps
        .map(({ text, commands }, index) =>
          [`**${index + 1}.** ${escapeMarkdown(text)}`, '', '```sh', ...commands, '```'].join('\n'),
        )
        .join('\n\n');
    case 'table':
      return [
        formatRow(content.columns),
        formatRow(content.columns.map(() => '---')),
        ...content.rows.map((cells) => formatRow(cells.map(escapeMarkdown))),
      ].join('\n');
  }
}

const formatRow = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
