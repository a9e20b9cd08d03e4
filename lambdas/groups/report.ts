import { formatRefusal, refuse } from '../../core/base/refusals.ts';
import { findGroupName, listGroupMembers } from '../../core/config/groups.ts';
import { isWaveRequest } from '../../core/events/group-request.ts';
import { findDowntimeRange, formatGroupReport } from '../../core/groups/report-message.ts';
import { listRounds } from '../../core/report/rounds.ts';
import { loadNewestOperations } from '../ledger/group-operations.ts';
import { loadOperations } from '../ledger/ledger.ts';
import type { Query } from '../slack/commands/query.ts';

/** Summarises a group. Given a group name, uses each member's newest operation. Given a request id, uses that request's. */
export const queryGroupReport: Query<'report'> = async function* ({ config, ledger }, { operation, newestOfApp = '' }) {
  const nameOrId = operation ?? newestOfApp;
  const group = findGroupName(config, nameOrId) ?? nameOrId;
  const entries = listGroupMembers(config, nameOrId);
  const namesOrIds = entries.map((entry) => (group === nameOrId ? entry.application : entry.operation));
  const loaded = await (group === nameOrId ? loadNewestOperations : loadOperations)(ledger, namesOrIds);

  // Skip applications that were excluded from the group's request. They have only a draft operation.
  const operations = loaded.flatMap((member) => (member?.request.requestedAt === undefined ? [] : [member]));
  if (operations.length === 0) {
    const refusal =
      group === nameOrId
        ? {
            ...refuse('nothing-to-report', { application: group }),
            next: `\`/dr status ${group}\` lists its applications.`,
          }
        : refuse('unknown-operation', { word: nameOrId });
    yield { data: { refused: refusal.code }, text: formatRefusal(refusal) };
    return;
  }

  // A wave's id covers only that wave.
  const ownWave = isWaveRequest({ id: nameOrId }) ? operations[0]?.request.group?.members[0]?.wave : undefined;
  const members = entries
    .filter(({ wave }) => wave === (ownWave ?? wave))
    .map(({ application, wave }) => {
      const member = operations.find((other) => other.application === application);
      return {
        application,
        wave,
        operation: member,
        approvals: member === undefined ? [] : listRounds(member, config),
      };
    });
  const applications = members.map(({ application, wave, operation: member, approvals }) => ({
    application,
    wave,
    operation: member?.id ?? null,
    kind: member?.plan.kind ?? null,
    outcome: member?.ended?.outcome ?? null,
    approvals,
    endedAt: member?.ended?.at ?? null,
    minDowntime_s: findDowntimeRange(member)?.least_s ?? null,
    maxDowntime_s: findDowntimeRange(member)?.most_s ?? null,
  }));
  yield { data: { group, applications }, text: formatGroupReport(group, members) };
};
