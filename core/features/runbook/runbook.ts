import type { Config } from '../../base/config/schema.ts';
import { renderRunbookPage } from './page.ts';
import { renderRunbookScripts } from './scripts.ts';

export interface RunbookFile {
  readonly name: string;
  readonly text: string;
}

/**
 * Returns everything that people need to move an application without Muster. The scripts themselves check AWS. Pure.
 */
export function renderRunbook(config: Config, name: string): readonly RunbookFile[] {
  const app = config.applications[name];
  if (app === undefined) throw new Error(`muster.yaml has no application ${name}`);
  return [{ name: 'runbook.md', text: renderRunbookPage(name, app) }, ...renderRunbookScripts(config, name, app)];
}
