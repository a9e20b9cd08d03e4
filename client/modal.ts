import { CHOOSE_METHOD, GROUP_MODAL, isStepChoice, REASON_MODAL } from '../core/slack/inbound.ts';
import { rewordPlanLine } from '../core/terminal/wording.ts';
import type { Block, ModalView } from '../core/wording/block-kit.ts';
import { toTerminalText } from './markup.ts';
import type { Prompter } from './terminal.ts';

type InputBlock = Extract<Block, { readonly type: 'input' }>;
/** Block id -> what was typed or chosen. */
export type ModalValues = Readonly<Record<string, string>>;

/** What a dialog has shown, so that the watch that follows does not print it again. */
export interface ShownPlan {
  /** The round of approval that the dialog was about. */
  readonly round: number;
  /** True for a request, whose plan is checked again, and may get another method, before its round opens. */
  readonly isDraft: boolean;
  readonly lines: readonly string[];
}

/** Returns undefined for Retry, Skip, Decline and Abort, whose dialogs have no plan. */
export function toShownPlan(view: ModalView): ShownPlan | undefined {
  const { kind = '', round, rounds = [] } = parseMetadata(view);
  if (isStepChoice(kind) || view.callback_id === REASON_MODAL) return undefined;
  return { round: Math.max(round ?? 1, ...rounds), isDraft: round === undefined, lines: listLines(view.blocks) };
}

interface VoteMetadata {
  readonly kind: string;
  readonly round: number;
  /** The round of each member of a group. */
  readonly rounds: readonly number[];
}

const parseMetadata = ({ private_metadata }: ModalView): Partial<VoteMetadata> => JSON.parse(private_metadata);

/**
 * Returns the text of a dialog without its input fields. Slack has the question and its facts at the top. A terminal
 * has them last, so that they stand right above the prompt.
 */
export function formatModal(view: ModalView): string {
  const { blocks, submit } = view;
  const toText = (lines: readonly string[]): string => toTerminalText(lines.map(rewordPlanLine).join('\n'), false);
  if (submit === undefined) return toText(listLines(blocks));

  const dividerIndex = blocks.findIndex(({ type }) => type === 'divider');
  const mainBlocks = dividerIndex < 0 ? blocks : blocks.slice(0, dividerIndex);
  const isGroup = view.callback_id === GROUP_MODAL || parseMetadata(view).rounds !== undefined;
  const isDetail = (block: Block): boolean =>
    block.type === 'context' || (isGroup && listBlockTexts(block).some((text) => text.startsWith('• *')));

  const factLines = listLines(mainBlocks.filter((block) => !isDetail(block)));
  const detailLines = listLines([...blocks.slice(mainBlocks.length), ...mainBlocks.filter(isDetail)]).filter(
    (line) => !factLines.some((fact) => fact.replace(':warning: ', '') === line.replace(':warning: ', '')),
  );
  return toText([...detailLines, ...(detailLines.length === 0 ? [] : ['']), ...factLines]);
}

const listLines = (blocks: readonly Block[]): readonly string[] =>
  blocks.flatMap(listBlockTexts).flatMap((text) => text.split('\n'));

function listBlockTexts(block: Block): readonly string[] {
  switch (block.type) {
    case 'section':
    case 'header':
      return [block.text.text];
    case 'context':
      return block.elements.map(({ text }) => text);
    default:
      return [];
  }
}

/**
 * Asks a person for the fields of a dialog, as Slack does. Fields in `knownValues`, or that the dialog has filled in,
 * are not asked again. If the person has typed no text, they still have to confirm. Returns undefined if the person
 * leaves without an answer. `onMethodChosen` runs before the next field is asked.
 */
export async function promptForModal(
  view: ModalView,
  prompter: Prompter,
  knownValues: ModalValues = {},
  onMethodChosen?: (values: ModalValues) => Promise<void>,
): Promise<ModalValues | undefined> {
  const values: Record<string, string> = { ...knownValues };
  let hasTypedText = false;
  for (const block of view.blocks) {
    if (block.type !== 'input' || block.block_id in values) continue;
    const { element } = block;
    const prefilledValue = element.type === 'plain_text_input' ? element.initial_value : undefined;
    const answer = prefilledValue ?? (await promptForField(block, element, prompter));
    if (answer === undefined) return undefined;
    values[block.block_id] = answer;
    if (
      element.type === 'radio_buttons' &&
      element.action_id === CHOOSE_METHOD &&
      answer !== element.initial_option?.value
    )
      await onMethodChosen?.(values);
    hasTypedText ||= prefilledValue === undefined && answer !== '' && element.type === 'plain_text_input';
  }
  if (hasTypedText) return values;
  const confirmation = await prompter.prompt(`${view.submit?.text}? Type yes: `);
  return /^y(es)?$/i.test(confirmation?.trim() ?? '') ? values : undefined;
}

async function promptForField(
  { label, hint }: InputBlock,
  element: InputBlock['element'],
  prompter: Prompter,
): Promise<string | undefined> {
  const question = [label.text, hint?.text].filter(Boolean).join(' ').replace(/\.$/, '');
  if (element.type === 'datepicker') return (await prompter.prompt(`${question} (such as 2026-11-20): `))?.trim();
  if (element.type === 'plain_text_input') return (await prompter.prompt(`${question}: `))?.trim();
  const { options, initial_option: initialOption } = element;
  const optionLines = options.map(
    ({ text, description }, index) =>
      `  ${index + 1}  ${text.text}${description === undefined ? '' : `: ${description.text}`}`,
  );
  prompter.show([question, ...optionLines].join('\n'));
  const defaultNumber = options.findIndex(({ value }) => value === initialOption?.value) + 1;
  for (;;) {
    const input = await prompter.prompt(`Number [${defaultNumber}]: `);
    if (input === undefined) return undefined;
    const chosenOption = options[Number(input.trim() || defaultNumber) - 1];
    if (chosenOption !== undefined) return chosenOption.value;
  }
}
