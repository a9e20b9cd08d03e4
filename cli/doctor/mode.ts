import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import { isRoutedByHand } from '../../core/base/config/traffic-zone.ts';
import { getMode, isDeletable } from '../../core/base/mode.ts';
import { formatRaiseCommand } from '../../core/base/printed-commands.ts';

/** Returns a reminder to set `mode: move` before an outage happens, or undefined if it is already set. */
export const formatRaisingNote = (name: string, app: ApplicationConfig): string | undefined =>
  getMode(app) === 'move'
    ? undefined
    : `${name} has mode: ${getMode(app)}, so Muster cannot move it. Raising the mode cannot wait for an outage: it needs ${isRoutedByHand(app.traffic) ? 'another traffic strategy (docs/guides/names.md#dns-elsewhere), ' : ''}a deployment (${formatRaiseCommand(name)}), and IAM in us-east-1. Until then, keep the scripts of npx --no-install muster runbook ${name} at hand`;

const DELETION_TEXT = 'It may also delete a stale copy of the database, after a snapshot and a separate approval';

/** Returns the sentence that says what an application's mode lets Muster do. */
export function formatModeRights(app: ApplicationConfig): string {
  const rights = {
    observe: 'watch, alert and plan, but not move it',
    drill: 'test its standby, but not move it',
    move: 'home' in app.database && isDeletable(app) ? `fail it over. ${DELETION_TEXT}` : 'fail it over',
  }[getMode(app)];
  return `Muster may ${rights}.`;
}

export const listModeLines = ({ applications }: Config): readonly string[] =>
  Object.entries(applications).map(
    ([name, app]) =>
      `${name}: mode ${getMode(app)}${app.mode === undefined ? ' (the default)' : ''}. ${formatModeRights(app)}`,
  );
