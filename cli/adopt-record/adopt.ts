import { type Change, ChangeResourceRecordSetsCommand, GetChangeCommand } from '@aws-sdk/client-route-53';
import { listRecordNames } from '../../core/aws/alias.ts';
import { formatRecordSet, type RecordSet, summarizeRecordSet } from '../../core/aws/record-sets.ts';
import {
  buildFailoverPairSets,
  diffRecordSets,
  isHomeSet,
  listFailoverPairBlockers,
  type RecordChange,
  type StopTraffic,
} from '../../core/traffic/stop/pair.ts';
import { listRecordSetsByName } from '../../lambdas/aws/records.ts';
import { toCallFailure, tryCall } from '../../lambdas/base/errors.ts';
import {
  type AdoptDependencies,
  AdoptRecordError,
  readPrimaryCheckId,
  requireHealthyFlagCheck,
  tryVerifyHealthy,
} from './checks.ts';
import { formatChangeCommand, printForOwner } from './for-owner.ts';

/**
 * Replaces an application's DNS records with the PRIMARY and SECONDARY failover records that the `stop` traffic
 * strategy needs. The names resolve to the home region throughout. Returns the exit status. Throws only if no record
 * has been changed.
 */
export async function adoptRecord(
  dependencies: AdoptDependencies,
  traffic: StopTraffic,
  { isConfirmed }: { readonly isConfirmed: boolean },
): Promise<number> {
  const { terminal } = dependencies;
  const names = listRecordNames(traffic).join(', ');
  const { hostedZoneId, zoneRole } = traffic;
  const readSets = await readRecordSets(dependencies, traffic).catch((error: unknown) => {
    if (zoneRole === undefined) throw error;
    terminal.printError(`The live records of ${names} are not known: ${toCallFailure(error).text}.`);
    return undefined;
  });
  const oldSets = readSets ?? [];

  const pairSets = buildFailoverPairSets(traffic, await readPrimaryCheckId(dependencies, traffic), oldSets);
  const changes = diffRecordSets(oldSets, pairSets);
  if (changes.length === 0) {
    terminal.print(`The failover pair of ${names} is there already. Nothing was changed.`);
    return 0;
  }

  const blockers = listFailoverPairBlockers(oldSets, traffic);
  if (blockers.length > 0) throw new AdoptRecordError(blockers.join('.\n'));
  await requireHealthyFlagCheck(dependencies, traffic, { shouldWait: true });
  const unverifiedIds = await requireHealthyHomeChecks(dependencies, traffic, oldSets, pairSets);

  terminal.print(`One change batch for the hosted zone ${traffic.hostedZoneId}:\n${formatChanges(changes)}`);
  for (const id of unverifiedIds)
    terminal.print(`Route 53's API does not show whether ${id} is healthy: check it in the console.`);
  if (zoneRole !== undefined) {
    printForOwner(terminal, { hostedZoneId, zoneRole, oldSets: readSets, pairSets });
    return 1;
  }

  // Route 53 does not show who owns a record.
  terminal.print(
    'If Terraform or CloudFormation manages the old record, first make it forget that record without deleting it (terraform state rm, DeletionPolicy: Retain).',
  );
  if (!isConfirmed) {
    const answer = await terminal.prompt('Send it? Type yes: ');
    if (answer?.trim().toLowerCase() !== 'yes') throw new AdoptRecordError('you did not answer yes');
    // Read the health checks again, because the prompt may have been open for a long time.
    await requireHealthyFlagCheck(dependencies, traffic, { shouldWait: false });
    await requireHealthyHomeChecks(dependencies, traffic, oldSets, pairSets);
  }

  // Print the undo command before sending the change, because Route 53's response may be lost.
  terminal.print(
    `Keep this command. It undoes the change:\n${formatChangeCommand(hostedZoneId, diffRecordSets(pairSets, oldSets))}`,
  );
  return sendChanges(dependencies, traffic, changes, pairSets);
}

export async function readRecordSets(
  { route53, createRoleClient }: Pick<AdoptDependencies, 'route53' | 'createRoleClient'>,
  traffic: StopTraffic,
): Promise<readonly RecordSet[]> {
  const client = (traffic.zoneRole && createRoleClient?.(traffic.zoneRole)) || route53;
  const sets: RecordSet[] = [];
  // Read the names sequentially, because all of an account's calls to Route 53 share one rate limit.
  for (const name of listRecordNames(traffic))
    sets.push(...(await listRecordSetsByName(client, traffic.hostedZoneId, name)));
  return sets;
}

/**
 * Throws unless home's health checks are healthy, both those of the current records and `traffic.homeCheckId`. Returns
 * the ids of the checks whose status could not be read.
 */
async function requireHealthyHomeChecks(
  dependencies: AdoptDependencies,
  traffic: StopTraffic,
  oldSets: readonly RecordSet[],
  pairSets: readonly RecordSet[],
): Promise<readonly string[]> {
  const exemptCheckIds = [traffic.healthCheckId, ...pairSets.map(({ HealthCheckId }) => HealthCheckId)];
  const oldHomeCheckIds = oldSets.filter((set) => isHomeSet(set, traffic)).map(({ HealthCheckId }) => HealthCheckId);
  const unverifiedIds: string[] = [];
  for (const id of new Set([traffic.homeCheckId, ...oldHomeCheckIds])) {
    if (id !== undefined && !exemptCheckIds.includes(id) && !(await tryVerifyHealthy(dependencies, id)))
      unverifiedIds.push(id);
  }
  return unverifiedIds;
}

async function sendChanges(
  dependencies: AdoptDependencies,
  traffic: StopTraffic,
  changes: readonly RecordChange[],
  pairSets: readonly RecordSet[],
): Promise<number> {
  const { route53, terminal } = dependencies;
  const ChangeBatch = { Comment: 'muster adopt-record', Changes: changes as Change[] };
  const sendResult = await tryCall(
    route53.send(new ChangeResourceRecordSetsCommand({ HostedZoneId: traffic.hostedZoneId, ChangeBatch })),
  );
  if (!sendResult.ok) {
    // The change may have succeeded despite the error: the SDK retries a call whose response was lost, and Route 53
    // rejects the retry. Read the zone to find out.
    const readResult = await tryCall(readRecordSets(dependencies, traffic));
    if (!readResult.ok || diffRecordSets(readResult.value, pairSets).length > 0) {
      if (readResult.ok && sendResult.failure.kind === 'refused') {
        throw new AdoptRecordError(`Route 53 refused the batch (${sendResult.failure.text})`);
      }
      terminal.printError(`Route 53 did not confirm the change (${sendResult.failure.text}). Run this command again.`);
      return 1;
    }
  }

  const isInSync = sendResult.ok && (await waitForInSync(dependencies, sendResult.value.ChangeInfo?.Id));
  terminal.print(
    isInSync
      ? 'The failover pair is on all name servers.'
      : 'Route 53 has the failover pair, and still distributes it.',
  );
  return 0;
}

const IN_SYNC_TIMEOUT_MS = 180_000;

async function waitForInSync({ route53, timer }: AdoptDependencies, Id: string | undefined): Promise<boolean> {
  const deadline_ms = timer.getNow_ms() + IN_SYNC_TIMEOUT_MS;
  while (timer.getNow_ms() < deadline_ms) {
    const change = await tryCall(route53.send(new GetChangeCommand({ Id })));
    if (change.ok && change.value.ChangeInfo?.Status === 'INSYNC') return true;
    if (!change.ok && change.failure.kind === 'refused') return false;
    await timer.sleep(3_000);
  }
  return false;
}

const formatChanges = (changes: readonly RecordChange[]): string =>
  changes
    .map(({ Action, ResourceRecordSet }) => {
      const set = summarizeRecordSet(ResourceRecordSet);
      const checkSuffix = set.healthCheckId === undefined ? '' : `, health check ${set.healthCheckId}`;
      return `  ${Action} ${set.name} ${formatRecordSet(set)}${checkSuffix}`;
    })
    .join('\n');
