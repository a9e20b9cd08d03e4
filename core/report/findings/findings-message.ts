import { addDays, type Day } from '../../base/calendar.ts';
import type { Config } from '../../base/config/schema.ts';
import type { Operation } from '../../operation/operation.ts';
import { renderMultilineInput } from '../../slack/messages/inputs.ts';
import { formatPersonName } from '../../slack/messages/state.ts';
import { renderModalView } from '../../slack/messages/view.ts';
import {
  actions,
  type Block,
  type Button,
  context,
  formatBold,
  type Message,
  type ModalView,
  plainText,
  quoteText,
  section,
} from '../../wording/block-kit.ts';
import { toMessage } from '../../wording/message.ts';
import { formatSlackDateTime, prefixIfDrill } from '../../wording/text.ts';
import { type Finding, filterOpenFindings } from './fold.ts';

/** The actions on findings. Each has a button that opens its dialog: `modal:finding-close`. */
export const FINDING_ACTIONS = ['add', 'assign', 'close'] as const;
export type FindingAction = (typeof FINDING_ACTIONS)[number];

const getModalId = (action: FindingAction): string => `finding-${action}`;
/** Returns the action of a dialog or a button by its name. Undefined if it does not belong to a finding. */
export const parseFindingAction = (name: string): FindingAction | undefined =>
  FINDING_ACTIONS.find((action) => name.replace(/^modal:|-\d+$/g, '') === getModalId(action));

/** Each finding takes two blocks, and Slack allows 50 in a message. */
const MAX_SHOWN_FINDINGS = 20;

/** Renders an operation's findings for its thread. Open findings get buttons, and closed findings get one line each. */
export function renderFindingsMessage(operation: Operation, findings: readonly Finding[], config: Config): Message {
  const openFindings = filterOpenFindings(findings);
  const findingBlocks = openFindings
    .slice(0, MAX_SHOWN_FINDINGS)
    .flatMap((finding): readonly Block[] => [
      section(`${formatBold(quoteText(finding.what, 600))}\n${formatOwner(finding, config)}`),
      ...actions([
        renderFindingButton(operation, 'assign', 'Owner and date ...', finding.id),
        renderFindingButton(operation, 'close', 'Close ...', finding.id),
      ]),
    ]);

  const closedLines = findings.flatMap(({ what, closed: closedLines }) =>
    closedLines === null
      ? []
      : [
          `• closed ${formatSlackDateTime(closedLines.at)} by ${formatPersonName(config, closedLines.by)}: ${quoteText(what, 200)} (${quoteText(closedLines.how, 200)})`,
        ],
  );

  const text = prefixIfDrill(
    operation.plan,
    `Findings of ${operation.id}: ${openFindings.length === 0 ? 'none is open' : `${openFindings.length} open`}.`,
  );
  const overflowBlocks =
    openFindings.length > MAX_SHOWN_FINDINGS
      ? [
          section(
            `... and ${openFindings.length - MAX_SHOWN_FINDINGS} more: \`/dr report ${operation.id}\` in the channel`,
          ),
        ]
      : [];
  return toMessage([
    section(formatBold(text)),
    ...findingBlocks,
    ...overflowBlocks,
    ...(closedLines.length === 0 ? [] : [section(closedLines.slice(-15).join('\n'))]),
    context('Muster reminds the owner of each finding until it is closed.'),
  ]);
}

/** Renders the "Add a finding" button, which appears below the result of an operation that has a report. */
export const renderAddFindingButton = (operation: Operation): readonly Block[] =>
  actions([renderFindingButton(operation, 'add', 'Add a finding ...')]);

/** Renders a button for each open finding, because Slack may have deleted the thread. Their ids must differ. */
export const renderCloseButtons = (operation: Operation, findings: readonly Finding[]): readonly Button[] =>
  filterOpenFindings(findings).map(({ id, what }, index) => {
    const button = renderFindingButton(operation, 'close', `Close: ${what}`, id);
    return index === 0 ? button : { ...button, action_id: `${button.action_id}-${index}` };
  });

const renderFindingButton = (
  { id, plan }: Operation,
  action: FindingAction,
  text: string,
  findingId?: string,
): Button => ({
  type: 'button',
  action_id: `modal:${getModalId(action)}`,
  text: plainText(prefixIfDrill(plan, text), 75),
  value: JSON.stringify({ operation: id, ...(findingId === undefined ? {} : { finding: findingId }) }),
});

const formatOwner = ({ owner, due }: Finding, config: Config): string =>
  owner === null
    ? 'It has no owner yet.'
    : `Owner: ${formatPersonName(config, owner)}, due ${due ?? 'on no date yet'}.`;

const DEFAULT_DUE_DAYS = 14;

export function renderFindingModal(
  action: FindingAction,
  operation: Operation,
  finding: Finding | undefined,
  config: Config,
  today: Day,
): ModalView {
  const privateMetadata = { operation: operation.id, ...(finding === undefined ? {} : { finding: finding.id }) };
  const subjectBlock = section(
    finding === undefined ? `What did \`${operation.id}\` show?` : formatBold(quoteText(finding.what, 1_000)),
  );
  const title = { add: 'Add a finding', assign: 'Owner and date', close: 'Close' }[action];
  const inputs =
    action === 'assign'
      ? renderAssignInputs(config, finding, today)
      : [renderMultilineInput('reason', INPUT_LABELS[action])];
  return renderModalView(
    getModalId(action),
    privateMetadata,
    prefixIfDrill(operation.plan, title),
    [subjectBlock, ...inputs],
    'Save',
  );
}

const INPUT_LABELS = { add: 'What should go better next time?', close: 'What was done about it?' } as const;

function renderAssignInputs({ people }: Config, finding: Finding | undefined, today: Day): readonly Block[] {
  const options = Object.entries(people)
    .slice(0, 100)
    .map(([value, { name }]) => ({ text: plainText(name, 75), value }));
  const initialOption = options.find(({ value }) => value === finding?.owner);
  return [
    {
      type: 'input',
      block_id: 'owner',
      label: plainText('Who fixes it?', 75),
      element: {
        type: 'static_select',
        action_id: 'value',
        options,
        ...(initialOption === undefined ? {} : { initial_option: initialOption }),
      },
    },
    {
      type: 'input',
      block_id: 'due',
      label: plainText('By when?', 75),
      element: {
        type: 'datepicker',
        action_id: 'value',
        initial_date: finding?.due ?? addDays(today, DEFAULT_DUE_DAYS),
      },
    },
  ];
}
