import { readFileSync, writeFileSync } from 'node:fs';
import { failbackOperation } from '../core/flows/failback.ts';
import { resolvePackagePath } from '../infra/package-path.ts';
import { renderSecurityPage } from '../scripts/changing-rights.ts';
import { renderChecksPage } from '../scripts/checks-reference.ts';
import { configurationPage } from '../scripts/configuration.ts';
import { renderFlowDiagram } from '../scripts/flow-diagram.ts';
import { replaceSection } from '../scripts/markdown.ts';
import { rightsPage } from '../scripts/rights.ts';
import { configSchema, SCHEMA_FILE } from '../scripts/schema.ts';
import { stepsPage } from '../scripts/steps.ts';
import { renderCommandsPage } from './commands-reference.ts';

/** The generated documentation files. Each function takes the current text, and keeps its handwritten sections. */
export const GENERATED_PAGES: Readonly<Record<string, (page: string) => string | Promise<string>>> = {
  'docs/on-call/failback.md': (page) =>
    replaceSection(page, 'The order of the steps', renderFlowDiagram(failbackOperation.flow)),
  'docs/reference/commands.md': renderCommandsPage,
  'docs/reference/configuration.md': (page) => configurationPage(page, JSON.parse(configSchema())),
  'docs/reference/readiness-checks.md': renderChecksPage,
  'docs/reference/rights.md': rightsPage,
  'docs/reference/security.md': renderSecurityPage,
  'docs/reference/steps.md': stepsPage,
};

if (import.meta.main) {
  writeFileSync(SCHEMA_FILE, configSchema());
  for (const [page, render] of Object.entries(GENERATED_PAGES)) {
    const path = resolvePackagePath(page);
    writeFileSync(path, await render(readFileSync(path, 'utf8')));
    console.log(page);
  }
}
