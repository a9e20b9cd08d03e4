/** HTML that this code made. Every other value in a template is text. */
export interface Markup {
  readonly markup: string;
}

type TemplateValue = string | number | Markup | readonly Markup[];

const HTML_ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

const toEscapedHtml = (value: TemplateValue): string => {
  if (typeof value === 'string')
    return value.replace(/[^\P{Cc}\n\t]/gu, ' ').replace(/[&<>"']/g, (character) => HTML_ENTITIES[character] ?? '');
  if (typeof value === 'number') return String(value);
  return 'markup' in value ? value.markup : value.map(({ markup }) => markup).join('');
};

/** Makes HTML or SVG from a template. It escapes every value, so that no text of others becomes markup. */
export const html = (parts: TemplateStringsArray, ...values: readonly TemplateValue[]): Markup => ({
  markup: parts
    .map((part, index) => `${part}${index < values.length ? toEscapedHtml(values[index] ?? '') : ''}`)
    .join(''),
});

export const EMPTY_MARKUP: Markup = { markup: '' };
