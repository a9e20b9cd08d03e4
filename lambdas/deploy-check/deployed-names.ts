import { APPLICATION_CHANGING_KINDS, KIND_TRAITS } from '../../core/base/kinds.ts';
import { parseApplicationName } from '../../core/base/operation-id.ts';
import { DEPLOYMENT_KEY } from '../../core/base/streams.ts';
import { listOperationsSince } from '../aws/executions.ts';
import type { Dependencies } from '../ledger/dependencies.ts';
import type { ReconcilerDependencies } from '../ledger/recent-operations.ts';

const DUE_MINUTE_OF_HOUR = 55;

/**
 * Records the names of the deployed applications once an hour, if they have changed. The deploy check needs them to
 * detect a removed application, because it sees only the new muster.yaml.
 */
export async function recordDeployedNames({ config, ledger, now_ms }: ReconcilerDependencies): Promise<void> {
  if (new Date(now_ms).getUTCMinutes() !== DUE_MINUTE_OF_HOUR) return;
  const names = Object.keys(config.applications).toSorted();
  await ledger.append(ledger.shape(DEPLOYMENT_KEY), (records) => {
    const newest = records.at(-1)?.event;
    return newest?.type === 'applications-deployed' && newest.data.names.join() === names.join()
      ? undefined
      : { type: 'applications-deployed', by: 'muster:reconciler', data: { names } };
  });
}

/**
 * Returns the recorded names, and those of the applications that have had an operation since. Step Functions lists an
 * execution for 90 days.
 */
export async function listDeployedNames({ environment, ledger }: Dependencies): Promise<readonly string[]> {
  const [newest] = await ledger.readNewest(ledger.shape(DEPLOYMENT_KEY), 1);
  const record = newest?.event.type === 'applications-deployed' ? newest.event : undefined;
  const kinds = APPLICATION_CHANGING_KINDS.filter((kind) => KIND_TRAITS[kind].changeOutcome !== 'rolled-back');
  const ids = await listOperationsSince(environment, kinds, record === undefined ? 0 : Date.parse(record.at));
  return [...(record?.data.names ?? []), ...ids.flatMap((id) => parseApplicationName(id) ?? [])];
}
