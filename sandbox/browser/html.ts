/** Markup that is safe to insert without escaping. Only the `html` template tag creates it. */
export interface Html {
  readonly text: string;
}
type Value = Html | string | number | false | undefined | readonly Html[];

/** Fills values into HTML. Every string is escaped, so that no text of people or services becomes markup. */
export const html = (parts: TemplateStringsArray, ...values: readonly Value[]): Html => ({
  text: parts.map((part, at) => part + textOf(values[at])).join(''),
});

function textOf(value: Value): string {
  if (value === undefined || value === false) return '';
  if (typeof value === 'object') return 'text' in value ? value.text : value.map(({ text }) => text).join('');
  return String(value).replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}
