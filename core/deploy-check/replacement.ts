import type { Config } from '../base/config/schema.ts';
import { hashFnv1a } from '../base/config/stamp.ts';
import { isPlaceholderSlackId } from '../base/placeholders.ts';
import { FORGET_PREFIX } from './deploys.ts';

const STAMP_VARIABLE = 'MUSTER_RESOURCES';
/** The receiver's environment holds at most 4 KB, and also lists the people. This many identify a deployment well. */
const MAX_STAMPED_APPLICATIONS = 30;

/** Returns a checksum of each application's database and record. Its name is left out, because a copied file keeps it. */
const listResourceChecksums = ({ applications }: Config): readonly string[] =>
  Object.values(applications).map(({ account, database, traffic }) => {
    const databaseIds = 'home' in database ? [database.home, database.standby] : [];
    return hashFnv1a([account?.id, ...databaseIds, traffic.record].join().toLowerCase());
  });

/** Returns the receiver's variable by which a later deployment recognises these applications. */
export const getResourceVariables = (config: Config): Readonly<Record<string, string>> => ({
  [STAMP_VARIABLE]: listResourceChecksums(config).toSorted().slice(0, MAX_STAMPED_APPLICATIONS).join(),
});

interface Replacement {
  readonly what: string;
  readonly todo: string;
  /** The value of `deployDuringOperation` that allows it. */
  readonly override: string;
}

/**
 * Detects a file that would replace another Muster, as staging's would replace production's: it names another Slack
 * app, and is not known to keep the deployed databases and records. Pure.
 */
export function findReplacement(
  config: Config,
  region: string,
  receiverVariables: Readonly<Record<string, string>>,
): Replacement | undefined {
  const { MUSTER_SLACK_APP_ID: appId, [STAMP_VARIABLE]: stamp } = receiverVariables;
  if (appId === undefined || appId === config.slack.app_id || isPlaceholderSlackId(appId)) return undefined;
  const checksums = listResourceChecksums(config);
  if (stamp?.split(',').every((checksum) => checksums.includes(checksum))) return undefined;
  return {
    what: `this account has a Muster in ${region}, for the Slack app ${appId}, and this file would replace it`,
    todo: 'add your applications to its muster.yaml, or use another account',
    override: `${FORGET_PREFIX}${appId}`,
  };
}
