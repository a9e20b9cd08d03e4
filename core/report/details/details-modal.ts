import type { ApplicationConfig, Config } from '../../base/config/schema.ts';
import { KIND_TRAITS } from '../../base/kinds.ts';
import type { StepId } from '../../base/step-rules.ts';
import { listDrillChecks } from '../../flows/drill-checks.ts';
import { hasDrillStartedNothing, NOTHING_STARTED_TEXT } from '../../operation/drill-growth.ts';
import type { Operation } from '../../operation/operation.ts';
import { isMove, isMoveFromHome } from '../../plan/plan.ts';
import { getApprovedApp } from '../../plan/terms.ts';
import { getManualStep, listHomeFenceCommands } from '../../runbook/commands.ts';
import {
  formatConsoleLinks,
  listDatabaseLinks,
  listServiceLinks,
  listSnapshotLinks,
  listTrafficLinks,
} from '../../slack/messages/console-links.ts';
import { listToDos } from '../../slack/messages/end-to-dos.ts';
import type { ToDo } from '../../slack/messages/left-to-do.ts';
import { formatEndedLines, formatResultLines, type OperationEnd } from '../../slack/messages/root-ended.ts';
import { formatShortTitle, formatStateLabel } from '../../slack/messages/root-headline.ts';
import { renderModalView } from '../../slack/messages/view.ts';
import { getTrafficRunbook } from '../../traffic/kinds.ts';
import {
  type Block,
  context,
  divider,
  escapeEntities,
  formatBold,
  type ModalView,
  packLines,
  packSections,
  quoteText,
  SLACK_LIMITS,
  section,
} from '../../wording/block-kit.ts';
import { formatSlackDateTime, prefixIfDrill, quoteStepTitle } from '../../wording/text.ts';
import { LOST_ROWS_TITLE, listLostRowsInstructions } from '../lost-rows.ts';
import { explainFollowUp } from './explanations.ts';

interface DetailsView {
  readonly operation: Operation;
  readonly ended: OperationEnd;
  readonly config: Config;
  /** Defaults to the operation's end. */
  readonly now?: string;
  /** The address of the operation's message. Undefined if it has none. */
  readonly messageUrl: string | undefined;
  /** True if a later operation has moved the application, so that this operation's commands would now do harm. */
  readonly isOutdated: boolean;
  /** Set for a failback: the earlier promote, whose lost rows are in the failback's rescue snapshot. */
  readonly promote?: Operation | undefined;
}

/**
 * Returns the Details dialog of an ended operation: the result, each to-do with its explanation and commands, and links
 * to the AWS console.
 */
export function renderDetailsModal(view: DetailsView): ModalView {
  const { operation, ended, config, messageUrl } = view;
  const { id, plan } = operation;
  const isDrill = KIND_TRAITS[plan.kind].hasVerdict && ended.outcome !== 'aborted';
  const title = `*${formatStateLabel(operation, { phase: 'ended', ended })} · ${formatShortTitle(plan, true)}*`;
  const resultLines = isDrill ? formatEndedLines(operation, ended, config) : formatResultLines(operation, ended);
  const messageLink = messageUrl === undefined ? '' : ` · <${messageUrl}|open the operation’s thread>`;
  const blocks = [
    ...packSections(title, [...(view.isOutdated ? ['At its end:'] : []), ...resultLines], 2),
    ...(isMove(plan) && ended.report?.outage != null ? [context(formatOpenConnectionsNote(plan.from))] : []),
    divider,
    ...(isDrill ? renderChecks(operation) : renderToDos(view)),
  ];
  const footer = [
    ...renderConsoleLinks(operation),
    context(`\`${id}\` · ended ${formatSlackDateTime(ended.at)}${messageLink}`),
  ];
  return renderModalView('operation-details', {}, prefixIfDrill(plan, 'Details'), [...blocks, ...footer]);
}

const formatOpenConnectionsNote = (from: string): string =>
  `The downtime was measured with new connections. A client with an open connection may have stayed in ${from} for longer.`;

/** Says where the commands that find lost rows are. They stay safe after a later move, because they change only copies. */
const renderLostRows = ({ operation, promote = operation }: DetailsView): readonly Block[] =>
  listLostRowsInstructions(promote).length === 0
    ? []
    : [
        section(
          `*${LOST_ROWS_TITLE}:* \`npx --no-install muster report ${promote.id} --markdown\` prints the commands.`,
        ),
      ];

const CHECK_SIGNS = { pass: '✓', warn: '⚠', fail: '✗', 'not-measured': '?' } as const;

const renderChecks = (operation: Operation): readonly Block[] =>
  packSections(
    '*All checks*',
    [
      ...listDrillChecks(operation).map(
        ({ result, name, says }) =>
          `${CHECK_SIGNS[result]} ${formatBold(`${quoteText(name)}:`)} ${quoteText(says, 400)}`,
      ),
      ...(hasDrillStartedNothing(operation) ? [NOTHING_STARTED_TEXT] : []),
    ],
    10,
  );

/** The most failed rollbacks, and the most report notes, that the dialog lists. Slack allows 100 blocks in a dialog. */
const MAX_ENTRIES_OF_A_SORT = 25;

function renderToDos(view: DetailsView): readonly Block[] {
  const { operation, ended, config, isOutdated, now = ended.at } = view;
  const { application } = operation;
  if (isOutdated)
    return [
      section(`*${application} has moved again since.* \`/dr status ${application}\` shows what is left now.`),
      ...renderLostRows(view),
    ];
  const toDos = listToDos(operation, ended, config, now, MAX_ENTRIES_OF_A_SORT);
  const app = getApprovedApp(operation);
  const dismissals = toDos.flatMap(({ followUp }) => (followUp === undefined ? [] : [`\`${followUp.kind}\``]));
  return [
    ...toDos.flatMap((toDo, index) => {
      const { lines = [], commands = [] } = app === undefined ? {} : explainToDo(toDo, operation, app);
      const label = toDos.length === 1 && toDo.items.length === 0 ? '*Next:*' : `${index + 1}.`;
      return [
        ...packSections('', [`${label} ${toDo.fullText ?? toDo.text}`, ...lines], 2),
        ...renderCommands(commands),
      ];
    }),
    ...(toDos.some(({ followUp }) => followUp?.kind === 'backup') ? [] : renderLostRows(view)),
    ...(dismissals.length === 0
      ? []
      : [
          context(
            `The status lists these tasks until Muster sees that they are done. To remove one earlier, an approver runs \`/dr dismiss ${application}\` with its name: ${dismissals.join(', ')}.`,
          ),
        ]),
  ];
}

function explainToDo(
  { followUp, step }: ToDo,
  operation: Operation,
  app: ApplicationConfig,
): { readonly lines?: readonly string[]; readonly commands?: readonly string[] } {
  if (step === 'switch-traffic')
    return { commands: getTrafficRunbook(app, KIND_TRAITS[operation.plan.kind].sides.to).commands };
  if (followUp === undefined) return { lines: step === undefined ? [] : ['The thread has the commands of its pause.'] };
  const { lines, commands } = explainFollowUp(followUp, app);
  if (followUp.kind === 'snapshot' && followUp.snapshot !== null) {
    const links = formatConsoleLinks(listSnapshotLinks(followUp.snapshot, followUp.region));
    return { lines: [...lines, ...(links === '' ? [] : [`AWS console: ${links}`])], commands };
  }
  if (followUp.kind === 'fence' && !followUp.isOpenForUsers && !followUp.isLeftToPeople)
    return {
      lines,
      commands: listManualCommands(followUp.workers === undefined ? 'fence' : 'switch-workers', operation, app),
    };
  if (followUp.kind !== 'skipped') return { lines, commands };
  const skippedSteps = [...operation.steps.values()].filter(
    ({ step: id, outcome }) => outcome === 'skipped' && followUp.byHand?.includes(quoteStepTitle(id, operation)),
  );
  return { lines, commands: skippedSteps.flatMap(({ step: id }) => listManualCommands(id, operation, app)) };
}

/**
 * Returns the commands that perform a step by hand. Empty unless the move leaves home, because the runbook covers only
 * promotes.
 */
function listManualCommands(step: StepId, { plan }: Operation, app: ApplicationConfig): readonly string[] {
  if (!isMoveFromHome(plan)) return [];
  const mode = plan.forced ? 'forced' : 'planned';
  // List only home's fence commands. The runbook's fence step may also stop the standby, which now serves the users.
  return step === 'fence' ? listHomeFenceCommands(app, mode) : (getManualStep(step, app, mode)?.commands ?? []);
}

/** The most code blocks that one entry may use. Slack allows 100 blocks in the whole dialog. */
const MAX_CODE_BLOCKS = 8;

function renderCommands(commands: readonly string[]): readonly Block[] {
  const texts = packLines(commands.map(escapeEntities), SLACK_LIMITS.section - 10);
  return texts.length > MAX_CODE_BLOCKS
    ? [section('The commands do not fit here. `npx --no-install muster runbook` writes them.')]
    : texts.map((text) => section(`\`\`\`${text}\`\`\``));
}

function renderConsoleLinks(operation: Operation): readonly Block[] {
  const { plan } = operation;
  const app = getApprovedApp(operation);
  if (app === undefined) return [];
  const lines = [
    ...(isMove(plan) ? [plan.to, plan.from] : [plan.to]).map((region) => [
      region,
      formatConsoleLinks([...listDatabaseLinks(app, region), ...listServiceLinks(app, region)]),
    ]),
    ['Route 53', formatConsoleLinks(listTrafficLinks(app, plan.to))],
  ].flatMap(([label, links]) => (links === '' ? [] : [`• ${label}: ${links}`]));
  return lines.length === 0 ? [] : [divider, ...packSections('*In AWS’s console*', lines, 3)];
}
