import { mayRun } from '../base/mode.ts';
import type { OfferedMove } from '../plan/assessment/obstacles.ts';
import { renderTakeOutButton } from '../watch/both-regions.ts';
import { type Button, plainText, SLACK_LIMITS } from '../wording/block-kit.ts';
import type { ApplicationStatus } from './data.ts';
import { getOfferedMove } from './move-facts.ts';

export const STATUS_DETAILS_ACTION = 'modal:status-details';
export const OPEN_REQUEST_ACTION = 'modal:open-request';
export const SHARE_STATUS_ACTION = 'run:share-status';

/** The commands that a button can open. The button shows the same dialog as the typed command, and starts nothing. */
export const OPENABLE_KINDS = ['promote', 'failback', 'reprotect', 'put-back', 'drill'] as const;
type OpenableKind = (typeof OPENABLE_KINDS)[number];

/** Renders a button whose value names an application or a group. */
export const renderApplicationButton = (action_id: string, text: string, application?: string): Button => ({
  type: 'button',
  action_id,
  text: plainText(text, SLACK_LIMITS.option),
  value: JSON.stringify({ application }),
});

export const renderOpenButton = (kind: OpenableKind, application: string): Button => ({
  ...renderApplicationButton(`modal:open-${kind}`, `Open ${kind} ...`, application),
  ...(kind === 'promote' && { style: 'primary' }),
});

/** Renders a button that opens the confirmation of the application's open request, or shows the progress if none is open. */
export const renderOpenRequestButton = (application: string, text = 'Open the request ...'): Button =>
  renderApplicationButton(OPEN_REQUEST_ACTION, text, application);

export const renderDetailsButton = (application: string): Button =>
  renderApplicationButton(STATUS_DETAILS_ACTION, 'Details', application);

/** Renders the button that posts a status in the channel. Without a name, it posts the list of all applications. */
export const renderShareButton = (applicationOrGroup: string | undefined): Button =>
  renderApplicationButton(SHARE_STATUS_ACTION, 'Share in the channel', applicationOrGroup);

/** Returns the button of the command that fits the status, or none. It never offers a move that Muster advises against. */
export function renderNextButtons(status: ApplicationStatus): readonly Button[] {
  const { move } = getOfferedMove(status);
  // The line about a standby that is out already has the command to put it back.
  if (move !== undefined && move !== 'put-back' && mayRun(status, move))
    return [renderMoveButton(move, status.application, status.standby.region)];
  return status.operation?.needsPeople ? [renderOpenRequestButton(status.application)] : [];
}

const renderMoveButton = (move: OfferedMove, application: string, standby: string): Button =>
  move === 'take-out' ? renderTakeOutButton(application, standby) : renderOpenButton(move, application);
