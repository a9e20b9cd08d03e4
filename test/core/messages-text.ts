import type { Block, Message, ModalView } from '../../core/wording/block-kit.ts';

/** Renders a message or a dialog as the lines that a person reads. Dates are in UTC, and buttons in brackets. */
export function renderAsText(shown: Message | ModalView): string {
  return shown.blocks
    .map(textOf)
    .join('\n')
    .replace(/<!date\^[^|>]*\|([^>]*)>/g, '$1');
}

function inputOf(element: Extract<Block, { type: 'input' }>['element']): string {
  switch (element.type) {
    case 'static_select':
    case 'radio_buttons':
      return element.options.map((o) => `(${o.value}) ${o.text.text}, ${o.description?.text}`).join(' ');
    case 'datepicker':
      return element.initial_date ?? '_';
    case 'plain_text_input':
      return element.initial_value ?? '_';
  }
}

function textOf(block: Block): string {
  switch (block.type) {
    case 'header':
      return `# ${block.text.text}`;
    case 'section':
      return block.text.text;
    case 'context':
      return block.elements.map((element) => element.text).join(' ');
    case 'divider':
      return '---';
    case 'actions':
      return block.elements.map((button) => `[${button.text.text}]`).join(' ');
    case 'input':
      return `${block.label.text}: ${inputOf(block.element)}`;
  }
}

export const buttonsOf = (message: Message) =>
  message.blocks.flatMap((block) => (block.type === 'actions' ? block.elements : []));
