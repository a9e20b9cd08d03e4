/** Placeholders in grants and ARNs, which are defined before the account is known. A deployment fills them in. */
export const PLACEHOLDERS = { partition: '<partition>', account: '<account>' } as const;

/** Returns the text, or a copy of the JSON data, with these values in place of their placeholders. */
export const fillPlaceholders = <T>(data: T, values: Partial<Record<keyof typeof PLACEHOLDERS, string>>): T =>
  JSON.parse(
    JSON.stringify(data).replace(
      /<(partition|account)>/g,
      (placeholder, name: keyof typeof PLACEHOLDERS) => values[name] ?? placeholder,
    ),
  );

/** Returns whether an id is one that `muster init` writes until the Slack app exists. */
export const isPlaceholderSlackId = (id: string): boolean => id.includes('PLACEHOLDER');
