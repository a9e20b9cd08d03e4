/** Trusted HTML, which the `html` template inserts unchanged. Plain strings are escaped. */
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

/** A template tag for HTML or SVG. It escapes every interpolated string, so that untrusted text cannot inject markup. */
export const html = (parts: TemplateStringsArray, ...values: readonly TemplateValue[]): Markup => ({
  markup: parts
    .map((part, index) => `${part}${index < values.length ? toEscapedHtml(values[index] ?? '') : ''}`)
    .join(''),
});

export const EMPTY_MARKUP: Markup = { markup: '' };
