import type { OperationKind } from '../../base/kinds.ts';
import { MANUAL_MOVE_LINE } from '../../base/manual-advice.ts';
import { mayRun } from '../../base/mode.ts';
import { formatList, type ModalView, plainText, SLACK_LIMITS, section } from '../../wording/block-kit.ts';
import { capitalize } from '../../wording/text.ts';
import { PICKER_MODAL } from '../inbound.ts';
import { renderModalView } from './view.ts';

/** Slack's limit on the options in a select menu. */
const MAX_OPTIONS = 100;

/**
 * Returns the dialog that asks for the application of a command. Groups and `downApplications` come first. None is
 * preselected, so that no one moves the wrong one in a hurry. `commandText` is the text after the slash command.
 * The mode of `withheldApplications` forbids the command, so they are named and not offered.
 */
export function renderPickerModal(
  kind: OperationKind,
  commandText: string,
  applications: readonly string[],
  downApplications: readonly string[],
  groups: readonly string[] = [],
  withheldApplications: readonly string[] = [],
): ModalView {
  const options = [...groups, ...downApplications, ...applications.filter((name) => !downApplications.includes(name))]
    .filter((name) => !withheldApplications.includes(name))
    .slice(0, MAX_OPTIONS)
    .map((value) => ({
      text: plainText(
        `${value}${groups.includes(value) ? ' (group)' : downApplications.includes(value) ? ' (down)' : ''}`,
        SLACK_LIMITS.option,
      ),
      value,
    }));

  const withheldReason = mayRun({ mode: 'drill' }, kind) ? 'A drill needs `mode: drill` or `move`.' : MANUAL_MOVE_LINE;
  const lines = [
    ...(downApplications.length === 0 ? [] : [`*Reported as down:* ${formatList(downApplications, 8)}.`]),
    ...(withheldApplications.length === 0
      ? []
      : [`*Not offered:* ${formatList(withheldApplications, 8)}. ${withheldReason}`]),
    ...(options.length === 0 ? [] : ['Continue shows the plan. Nothing starts yet.']),
    ...(applications.length > MAX_OPTIONS ? [`If yours is not listed, type its name after \`/dr ${kind}\`.`] : []),
  ];

  // Slack refuses a select without options.
  if (options.length === 0)
    return renderModalView(PICKER_MODAL, { typed: commandText }, capitalize(kind), [section(lines.join('\n'))]);

  const element = { type: 'static_select', action_id: 'value', options } as const;
  const input = {
    type: 'input',
    block_id: 'application',
    label: plainText('Which application?', SLACK_LIMITS.label),
    element,
  } as const;
  return renderModalView(
    PICKER_MODAL,
    { typed: commandText },
    capitalize(kind),
    [section(lines.join('\n')), input],
    'Continue',
  );
}
