import type { ApplicationConfig } from '../base/config/schema.ts';
import {
  context,
  escapeEntities,
  formatBold,
  type Message,
  packSections,
  quoteFix,
  quoteText,
  section,
} from '../wording/block-kit.ts';
import { toMessage } from '../wording/message.ts';
import { formatSlackDateTime } from '../wording/text.ts';
import type { LaggingReplica } from './replication.ts';

/** The most lagging replicas that fit in one message. */
const MAX_LISTED_REPLICAS = 6;

/** Returns the message about lagging replicas in the standby, or the recovery message if `replicas` is empty. */
export function renderReplicationMessage(
  name: string,
  { home, standby }: ApplicationConfig,
  replicas: readonly LaggingReplica[],
): Message {
  const isRecovered = replicas.length === 0;
  const headline = isRecovered
    ? `*The standby of ${name} follows again.* ${standby} has the data of ${home}.`
    : `*The standby of ${name} does not follow.* If ${home} is lost now, ${standby} lacks writes.`;
  return renderLaggingReplicas(headline, replicas, standby);
}

/**
 * Returns the lag or recovery message for home's database, which is the replica while the application runs in the
 * standby.
 */
export function renderCopyAtHomeMessage(
  name: string,
  { home, standby }: ApplicationConfig,
  replicas: readonly LaggingReplica[],
): Message {
  const headline =
    replicas.length === 0
      ? `*The database of ${name} in ${home} follows again.*`
      : `*The database of ${name} in ${home} does not follow.* If ${standby} is lost now, ${home} lacks writes.`;
  return renderLaggingReplicas(headline, replicas, standby);
}

/**
 * Returns the message about S3 objects that failed to replicate from the standby to home, or the recovery message if
 * `failedCopies` is empty.
 */
export function renderCopiesToHomeMessage(
  name: string,
  { home, standby }: ApplicationConfig,
  failedCopies: readonly LaggingReplica[],
): Message {
  const headline =
    failedCopies.length === 0
      ? `*The failed copies of ${name} have reached ${home}.*`
      : `*${home} lacks objects that ${name} wrote in ${standby}.* A failback waits for them.`;
  return renderLaggingReplicas(headline, failedCopies, standby);
}

function renderLaggingReplicas(headline: string, replicas: readonly LaggingReplica[], standby: string): Message {
  const lines = replicas
    .slice(0, MAX_LISTED_REPLICAS)
    .map(
      ({ what, says, fix, at }) =>
        `• ${formatBold(`${quoteText(what, 80)}:`)} ${quoteText(says, 200)}${at === undefined ? '' : ` (as of ${formatSlackDateTime(at, 'time')})`}. To fix it: ${quoteFix(fix)}`,
    );
  const overflowLines =
    replicas.length > MAX_LISTED_REPLICAS ? [`• and ${replicas.length - MAX_LISTED_REPLICAS} more`] : [];
  return toMessage([
    ...packSections(headline, [...lines, ...overflowLines], MAX_LISTED_REPLICAS),
    ...replicas
      .slice(0, MAX_LISTED_REPLICAS)
      .flatMap(({ command }) => (command === undefined ? [] : [section(`\`\`\`${escapeEntities(command)}\`\`\``)])),
    context(`Checked from ${standby} every 5 minutes`),
  ]);
}
