/** Matches Muster's own references to the manual. The pattern is narrow, so that it rarely matches text from users. */
const MANUAL_PAGE_PATTERN = /(?<![\w/.-])docs\/(?:[\w/-]+\.md(?=, section ")|reference\/steps\.md)/g;

/** Prefixes paths of the manual with its location in the team's repository. Applied to text that is sent to Slack. */
export const withInstalledManual = (text: string): string =>
  text.replace(MANUAL_PAGE_PATTERN, 'node_modules/muster/$&');
