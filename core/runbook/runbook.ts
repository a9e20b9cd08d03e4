import type { Config } from '../base/config/schema.ts';
import { renderRunbookPage } from './instructions.ts';
import { renderRunbookScripts } from './scripts.ts';

export interface RunbookFile {
  readonly name: string;
  readonly text: string;
}

/**
 * Returns everything that people need to move an application without Muster. The scripts themselves check AWS. Pure.
 */
export function renderRunbook(config: Config, appName: string): readonly RunbookFile[] {
  const app = config.applications[appName];
  if (app === undefined) throw new Error(`muster.yaml has no application ${appName}`);
  return [{ name: 'runbook.md', text: renderRunbookPage(appName, app) }, ...renderRunbookScripts(config, appName, app)];
}
