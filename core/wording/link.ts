/**
 * Returns a link to a message without an API call. Slack asks people who are in several workspaces which one they mean.
 */
export const formatMessageUrl = ({ channel, ts }: { readonly channel: string; readonly ts: string }): string =>
  `https://slack.com/archives/${channel}/p${ts.replace('.', '')}`;
