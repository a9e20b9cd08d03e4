import type { ApplicationConfig } from '../base/config/schema.ts';
import { formatStopAdvice } from '../base/controllers.ts';
import { withManualAdvice } from '../base/manual-advice.ts';
import { formatModeLine } from '../base/mode.ts';
import { chooseNextMove, type NextMove, pickByMove } from '../plan/assessment/next-move.ts';
import { RIGHTS_ADVICE } from '../plan/placement/home.ts';
import { ROLLBACK_ADVICE } from '../plan/placement/rollback-advice.ts';
import { formatStandbyOut } from '../traffic/rotation.ts';
import { escapeEntities, quoteText } from '../wording/block-kit.ts';
import type { AlertMember } from './alert-members.ts';
import type { WatchEvidence } from './availability.ts';
import { formatTakeOutCommand } from './both-regions.ts';
import { toAlertFacts } from './move-facts.ts';
import { isUnderway } from './move-progress.ts';
import { isRecovery, type WatchUpdate } from './notifications.ts';

/**
 * Returns the alert's advice lines. Warnings against a move are kept even after it has been requested. `subject` is how
 * the sentences refer to the application.
 */
export function listAdviceLines(
  { name, app, event, armedLine, progress }: AlertMember,
  subject = name,
): readonly string[] {
  const { move, obstacle, to } = getAlertAdvice(event, app);
  const needsPutBack = event.isStandbyOut && !progress?.isPuttingBack;
  const outLines = needsPutBack ? [withManualAdvice(`${formatStandbyOut(name, app.standby)}.`, name, app)] : [];
  if (isRecovery(event) && !event.isDataDisputed) {
    const isAdoptionDue = event.isMovedByHand && move !== undefined && progress === undefined;
    return isAdoptionDue ? [`${ADOPTION_PURPOSE}: \`/dr promote ${name}\`.`] : outLines;
  }
  const statusAdvice = `\`/dr status ${name}\` shows both regions.`;
  const modeLine = move ? formatModeLine(name, app, subject) : undefined;
  const manualAdvice =
    modeLine && `${modeLine} ${to === app.standby ? `\`/dr plan ${name}\` shows the possible loss.` : statusAdvice}`;
  const quotesAws = obstacle === 'standby-no-better' || obstacle === 'home-no-better';
  const stayAdvice = move ? '' : formatObstacle(subject, app, event);
  // The line about a hold takes the place of "It is armed".
  const whoDecides = armedLine === undefined ? ` ${formatWhoDecides(app, event)}` : '';
  const nextActionText =
    manualAdvice ??
    {
      'take-out': `To send all users to ${to}: \`${event.failingRegion && formatTakeOutCommand(name, event.failingRegion)}\`.${whoDecides}`,
      promote: `${formatPurpose(event, `${subject} to ${to}`)}, open the plan.${whoDecides}`,
      failback: `${statusAdvice} \`/dr failback ${name}\` moves it to ${to}.`,
      none: `${quotesAws ? quoteText(stayAdvice, 400) : escapeEntities(stayAdvice)} ${statusAdvice}`,
    }[move ?? 'none'];
  return [
    ...listMoveWarnings(event, to).map((warning) => `:warning: ${quoteText(warning, 300)}`),
    ...(isUnderway(progress) && move ? [] : [nextActionText]),
    ...outLines,
    ...(armedLine === undefined || isUnderway(progress) ? [] : [armedLine]),
  ];
}

/** Returns the advice to roll back. People need it most if no move is offered, as after a release to both regions. */
export function listRollbackLines(event: WatchUpdate): readonly string[] {
  const advice = event.isOnlyApplicationFailing ? ROLLBACK_ADVICE : event.maintenanceAdvice;
  return advice !== undefined && !isRecovery(event) && !event.isMovedByHand && !event.isDataDisputed ? [advice] : [];
}

/** The next move in an alert's terms. `to` is the target of the move that is offered or prevented. */
type AlertAdvice = { readonly to: string } & (
  | { readonly move: 'promote' | 'failback' | 'take-out'; readonly obstacle?: never }
  | { readonly move: undefined; readonly obstacle: NextMove['obstacle'] }
);

export function getAlertAdvice(event: WatchUpdate, app: Pick<ApplicationConfig, 'home' | 'standby'>): AlertAdvice {
  const { move, prevented, obstacle } = chooseNextMove(toAlertFacts(event, app));
  const advice = pickByMove(move ?? prevented, { promote: { move: 'promote', to: app.standby } as const });
  const to = advice?.to ?? app.home;
  if (move === undefined) return { move, obstacle, to };
  // Where both regions serve, people know a promote as the take-out of home.
  if (event.failingRegion !== undefined) return { move: 'take-out', to };
  return advice ?? { move: 'failback', to };
}

/** Returns what an alert or a page says in place of a move, as plain text. */
export function formatObstacle(name: string, app: ApplicationConfig, event: WatchUpdate): string {
  const { obstacle, to } = getAlertAdvice(event, app);
  const { dataAdvice, deadAddress, objection, silentTargets, unmovableRecords, writeAdvice } = event;
  if (obstacle === 'no-access') return `A move does not help: ${RIGHTS_ADVICE}.`;
  if (dataAdvice !== undefined) return dataAdvice;
  switch (obstacle) {
    case 'unmovable-records':
      return `${unmovableRecords?.why} ${unmovableRecords?.next}`;
    case 'dead-address':
      return `${deadAddress?.why}`;
    case 'writes-need-check':
      return `${writeAdvice}`;
    case 'routed-nowhere':
      return `${app.standby} works, and users do not reach it. Check the routing, and any CDN or firewall in front.`;
    case 'busy':
      return 'A failback was requested before this alert, and may take long. Repair the standby meanwhile.';
    default:
      return `Do not move ${name} to ${to} now${silentTargets?.includes(to) ? ': it does not answer' : `. ${objection?.says}`}.`;
  }
}

const ADOPTION_PURPOSE = 'Muster stops nothing at home after a move by hand. To adopt the move';

export function formatPurpose({ isMovedByHand, setBack, setBackTool }: WatchEvidence, moved: string): string {
  if (setBack !== undefined)
    return `${setBack} ${formatStopAdvice(setBackTool && quoteText(setBackTool))}. To restore it`;
  return isMovedByHand ? ADOPTION_PURPOSE : `To move ${moved}`;
}

export const listMoveWarnings = ({ objection, silentTargets }: WatchEvidence, region: string): readonly string[] =>
  objection?.to === region && !objection.shouldStay && !silentTargets?.includes(region) ? [`${objection.says}.`] : [];

/** `armedWarning` says that something blocks the automatic failover. */
export const formatWhoDecides = (
  { armed }: Pick<ApplicationConfig, 'armed'>,
  { isAway }: WatchEvidence,
  armedWarning?: string,
): string =>
  armed === undefined || isAway
    ? 'Nothing moves before people approve it.'
    : (armedWarning ?? 'It is armed: Muster promotes by itself only if all of home is silent.');
