import type { ClusterObserved, DatabaseObserved } from '../../aws/topology.ts';
import { failedCheck, passedCheck, type StepCheck, unmeasuredCheck, warningCheck } from '../../base/check-results.ts';
import { formatDuration, formatMilliseconds } from '../../base/units.ts';
import { findMember, formatInstances, isHeadless, isInstanceServing, isUnpromotable } from '../database-state.ts';
import type { AuroraConfig } from './config.ts';
import { getInstanceToAdd } from './instances.ts';

export function checkAuroraStandby(database: AuroraConfig, observed: DatabaseObserved): StepCheck[] {
  return [checkCluster(database, observed), checkMembership(database, observed), checkLag(database, observed)];
}

function checkCluster(database: AuroraConfig, { standbyCluster }: DatabaseObserved): StepCheck {
  const name = `cluster ${database.standby}`;
  if (!standbyCluster.known) return unmeasuredCheck(name, standbyCluster.why);
  const { value } = standbyCluster;
  const says = `${value.status}, ${formatInstances(value.instances)}, ${value.engineVersion}`;
  const addedInstance = getInstanceToAdd(database);
  if (isHeadless(value) && addedInstance !== null && !isUnpromotable(value.status))
    return warningCheck(name, `${says}: a promote creates ${addedInstance.id} first, and a rehearsal creates none`);
  if (isHeadless(value)) return failedCheck(name, `${says}: Aurora promotes no cluster without an instance`);
  if (isUnpromotable(value.status) || !hasServingInstance(value)) return failedCheck(name, says);
  return value.status === 'available' && value.instances.every(({ status }) => status === 'available')
    ? passedCheck(name, says)
    : warningCheck(name, says);
}

const hasServingInstance = ({ instances }: ClusterObserved): boolean => instances.some(isInstanceServing);

function checkMembership({ globalCluster }: AuroraConfig, observed: DatabaseObserved): StepCheck {
  const name = `membership in ${globalCluster}`;
  if (!observed.standbyCluster.known) return unmeasuredCheck(name, observed.standbyCluster.why);
  const member = findMember(observed, observed.standbyCluster.value.arn);
  if (member === undefined) return failedCheck(name, 'the standby’s cluster is no member: nothing is copied to it');
  const { synchronization } = member;
  // Aurora leaves the status out if it has nothing to report. Then the lag shows whether data is copied.
  if (synchronization === undefined) return passedCheck(name, 'it is a member');
  return synchronization === 'connected' ? passedCheck(name, 'connected') : failedCheck(name, synchronization);
}

/** CloudWatch gets a data point a minute, and shows it some minutes late. */
const MAX_LAG_AGE_S = 10 * 60;

function checkLag({ standby, maxLoss_s }: AuroraConfig, { lag }: DatabaseObserved): StepCheck {
  const name = `replication lag of ${standby}`;
  if (!lag.known) return unmeasuredCheck(name, lag.why);
  const { lag_ms, age_s } = lag.value;
  const says = `${formatMilliseconds(lag_ms)}, measured ${formatDuration(Math.round(age_s))} before; at most ${maxLoss_s} s of writes may be lost`;
  const figure = { value: lag_ms, unit: 'ms' } as const;
  if (age_s > MAX_LAG_AGE_S)
    return unmeasuredCheck(
      name,
      `the newest data point is ${formatDuration(Math.round(age_s))} old (${formatMilliseconds(lag_ms)})`,
    );
  return lag_ms > maxLoss_s * 1000 ? failedCheck(name, says, figure) : passedCheck(name, says, figure);
}
