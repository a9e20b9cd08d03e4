/** A page of the manual, as texts name it. A person's own words seldom name a section or this page. */
const MANUAL_PAGE_PATTERN = /(?<![\w/.-])docs\/(?:[\w/-]+\.md(?=, section ")|reference\/steps\.md)/g;

/** Returns the text with the path at which the team's repository has the manual. Applied where texts leave for Slack. */
export const withInstalledManual = (text: string): string =>
  text.replace(MANUAL_PAGE_PATTERN, 'node_modules/muster/$&');
