/** Its first group is the name of the resource. */
const ARN_PATTERN = /arn:[^:\s]*:[^:\s]*:[^:\s]*:[^:\s]*:(?:[\w-]+[/:])?([^\s,;]*\w)/g;

export const replaceArnsWithNames = (text: string): string => text.replace(ARN_PATTERN, '$1');

/**
 * IAM names the caller, the call and the resource first, and the cause last (IAM User Guide, "Troubleshoot access denied error
 * messages"). EC2 adds a coded message.
 */
const ACCESS_DENIED_PATTERN =
  /(?:\b\w+: )?(?:You are not authorized to perform this operation\. )?User: \S+ is not authorized to perform: (\S+)(?: on (?:this resource|resource: \S+))?(?=[ .;,)]|$)/g;
const ENCODED_MESSAGE_PATTERN = /\.? Encoded authorization failure message: \S+/g;

export const simplifyAccessDenied = (text: string): string =>
  text.replace(ACCESS_DENIED_PATTERN, 'AWS denied $1').replace(ENCODED_MESSAGE_PATTERN, '');

/** AWS's sentence follows the code of an error. */
const ERROR_CODE_PATTERN = /\b[A-Z]\w*(?:Exception|Fault|Error|Denied|Failure)\b/;

/** At most `maxLength` UTF-16 units of a text that others wrote. Of what AWS said the cause is kept, which stands at the end. */
export function shortenKeepingCause(text: string, maxLength: number, truncate = truncateAtWord): string {
  if (text.length <= maxLength) return text;
  const simplified = replaceArnsWithNames(simplifyAccessDenied(text));
  if (simplified.length <= maxLength || !ERROR_CODE_PATTERN.test(text)) return truncate(simplified, maxLength);
  // From a whole word on, unless there is only one.
  const ending = simplified.slice(-Math.floor(maxLength * 0.6)).replace(/^\S* (?=.)|^[\uDC00-\uDFFF]/, '');
  return `${truncate(simplified, maxLength - ending.length - 1)} ${ending}`;
}

/** Returns the same, but ends with a whole clause if nothing that AWS said is lost by it. */
export function shortenToClause(text: string, maxLength: number): string {
  if (text.length <= maxLength || ERROR_CODE_PATTERN.test(text)) return shortenKeepingCause(text, maxLength);
  const semicolonIndex = text.lastIndexOf('; ', maxLength);
  const clauseEndIndex = semicolonIndex >= MIN_CLAUSE_LENGTH ? semicolonIndex : text.indexOf(': ');
  if (clauseEndIndex < MIN_CLAUSE_LENGTH || clauseEndIndex > maxLength) return shortenKeepingCause(text, maxLength);
  // Not within brackets.
  return text.slice(0, clauseEndIndex).replace(/ \([^()]*$/, '');
}

/** Characters. Less says too little. */
const MIN_CLAUSE_LENGTH = 30;

/**
 * Cuts text without markup to `maxLength` UTF-16 units, and never within a character. A `<` or `&` in it has no special
 * meaning.
 */
export function truncateText(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  return `${text.slice(0, maxLength - 3).replace(/[\uD800-\uDBFF]$/, '')}...`;
}

/** Cuts like `truncateText`, but after a whole word, unless the first one is too long. */
function truncateAtWord(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  const wholeWords = text.slice(0, Math.max(0, text.lastIndexOf(' ', maxLength - 3))).replace(/[\s,;:.]+$/, '');
  return wholeWords === '' ? truncateText(text, maxLength) : `${wholeWords}...`;
}
