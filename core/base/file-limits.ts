const MB = 1024 * 1024;

/** Limits on the files that Muster reads, far above real ones. docs/reference/limits.md lists them. */
export const FILE_LIMITS = {
  config_bytes: 2 * MB,
  /** Keys and values of `muster.yaml`. An application has about 200. */
  valueCount: 200_000,
  /** The maximum characters in one value. This is also the longest request line that a load balancer accepts. */
  textLength: 16_384,
  personNameLength: 1_000,
  terraformState_bytes: 256 * MB,
  /** One file of infrastructure code, for `muster drift`. */
  codeFile_bytes: 2 * MB,
  /** How deeply mappings and lists may be nested. */
  nestingDepth: 100,
} as const;

/** Returns, for example, `is larger than 2 MB, the most that Muster reads`. */
export const formatTooLarge = (limit_bytes: number): string =>
  `is larger than ${limit_bytes / MB} MB, the most that Muster reads`;

export const TOO_DEEP_TEXT = `is nested more than ${FILE_LIMITS.nestingDepth} levels deep, the most that Muster reads`;

const [QUOTE, BACKSLASH, OPEN_LIST, OPEN_MAP, CLOSE_LIST, CLOSE_MAP] = [0x22, 0x5c, 0x5b, 0x7b, 0x5d, 0x7d];

/** Returns whether JSON has too many levels. It does not parse the text, because each level takes memory and stack. */
export function isJsonTooDeep(text: string): boolean {
  let depth = 0;
  let isInString = false;
  for (let index = 0; index < text.length; index += 1) {
    const code = text.charCodeAt(index);
    if (code === QUOTE) isInString = !isInString;
    else if (isInString) index += code === BACKSLASH ? 1 : 0;
    else if (code === CLOSE_LIST || code === CLOSE_MAP) depth -= 1;
    else if (code === OPEN_LIST || code === OPEN_MAP) {
      depth += 1;
      if (depth > FILE_LIMITS.nestingDepth) return true;
    }
  }
  return false;
}
