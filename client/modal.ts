import type { Block, ModalView } from '../core/engine/format/block-kit.ts';
import { toTerminalText } from './markup.ts';
import type { Prompter } from './terminal.ts';

type InputBlock = Extract<Block, { readonly type: 'input' }>;
/** Block id -> what was typed or chosen. */
export type ModalValues = Readonly<Record<string, string>>;

/** Returns the text of a dialog without its input fields. */
export function formatModal({ blocks }: ModalView, isColored: boolean): string {
  return blocks
    .flatMap(listBlockTexts)
    .map((text) => toTerminalText(text, isColored))
    .join('\n');
}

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
 * leaves without an answer.
 */
export async function promptForModal(
  view: ModalView,
  prompter: Prompter,
  knownValues: ModalValues = {},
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
  const question = [label.text, hint?.text].filter(Boolean).join(' ');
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
