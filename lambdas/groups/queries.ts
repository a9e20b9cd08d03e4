import { getPhase, isAwaitingDecision } from '../../core/approvals/phase.ts';
import { formatModeLine } from '../../core/base/mode.ts';
import { formatRefusal, type Refusal, refuse } from '../../core/base/refusals.ts';
import { err } from '../../core/base/result.ts';
import { countMovableMembers, findGroupName, findWaves, listGroupMembers } from '../../core/config/groups.ts';
import {
  formatGroupSubject,
  getGroupMoveKind,
  isWaveRequest,
  type LeftOutMember,
} from '../../core/events/group-request.ts';
import { formatGroupText } from '../../core/groups/group-message.ts';
import { buildGroupScreen } from '../../core/groups/group-screen.ts';
import * as lines from '../../core/groups/lines.ts';
import { listMoves } from '../../core/groups/own-moves.ts';
import { findGroupOutcome } from '../../core/groups/state.ts';
import type { GroupView } from '../../core/groups/view.ts';
import { listLeftByPlan } from '../../core/operation/left-behind.ts';
import { listNotReadyWarnings } from '../../core/slack/messages/decision.ts';
import { listLeftBehindWarnings } from '../../core/slack/messages/left-behind.ts';
import { buildPlanData } from '../../core/status/plan.ts';
import type { WatchCommandData } from '../../core/watch/command-data.ts';
import { escapeEntities } from '../../core/wording/block-kit.ts';
import { readReadinessNotice } from '../flows/draft.ts';
import { loadGroupOperations, loadNewestOperations } from '../ledger/group-operations.ts';
import { loadOperations } from '../ledger/ledger.ts';
import type { Query, QueryContext } from '../slack/commands/query.ts';
import { previewPromote } from '../status/plan.ts';
import { observeStaggered } from './concurrency.ts';
import { loadOwnMoves } from './own-moves.ts';
import { keepSharedDatabasesTogether } from './shared-databases.ts';

/**
 * Loads a group request by its id or by the group's name. A name selects the running promote, or the newest one if no
 * request runs. It never selects a wave, so that a script which approves a group's promote cannot approve its failback.
 */
export async function loadGroupView(
  { config, ledger }: QueryContext,
  nameOrId: string,
): Promise<GroupView | undefined> {
  const name = findGroupName(config, nameOrId);
  const entries = listGroupMembers(config, nameOrId);
  const namesOrIds = entries.map((entry) => (name === nameOrId ? entry.application : entry.operation));
  const operations = await (name === nameOrId ? loadNewestOperations : loadOperations)(ledger, namesOrIds);
  const groupOperations = operations
    .flatMap((operation) => (operation !== undefined && operation.request.group?.name === name ? [operation] : []))
    .toSorted((a, b) => Date.parse(b.request.draftedAt) - Date.parse(a.request.draftedAt));
  const running = groupOperations.filter(({ ended }) => ended === undefined);
  const group = (running.length > 0 ? running : groupOperations)
    .map(({ request }) => request.group)
    .find((request) => name !== nameOrId || !isWaveRequest(request));
  if (group === undefined) return undefined;

  const members = await loadGroupOperations(ledger, group);
  const ownMoves = await loadOwnMoves(ledger, group, members);
  return { group, members, ownMoves, config, now: new Date().toISOString() };
}

/** Refuses a name or an id that selects no request. If a wave of the group is failing back, the refusal gives its id. */
export async function refuseUnknownRequest({ config, ledger }: QueryContext, nameOrId: string): Promise<Refusal> {
  const refusal = refuse('nothing-running', { application: nameOrId });
  const names = findWaves(config, nameOrId)?.flat() ?? [];
  const wave = (await loadNewestOperations(ledger, names))
    .map(({ ended, request }) => (ended === undefined ? request.group : undefined))
    .find((group) => group?.name === nameOrId && isWaveRequest(group));
  if (wave === undefined) return refusal;

  const sentence = `No promote of ${nameOrId} is running, but the failback of ${formatGroupSubject(wave)} is.`;
  return { ...refusal, sentence, next: `Repeat the command with its id, \`${wave.id}\`, in place of ${nameOrId}.` };
}

/** Returns what `/dr promote GROUP` would show now. The data has the whole plan of each application. */
export const queryGroupPlan: Query<'plan'> = async function* (context, { application: name }) {
  const entries = listGroupMembers(context.config, name);
  const previews = await observeStaggered('promote', entries, ({ application }) => {
    const app = context.config.applications[application];
    return Promise.all([previewPromote(context, application), app && readReadinessNotice(context, application, app)]);
  });

  const results = entries.map((entry, index) => {
    const timeoutDetails = { why: 'it could not be planned in time', application: entry.application };
    const [choices, readiness] = previews[index] ?? [err(refuse('not-started', timeoutDetails))];
    const why =
      formatModeLine(entry.application, context.config.applications[entry.application]) ??
      (choices.ok ? lines.findLeftOutReason(choices.value[0]) : choices.failure.sentence);
    return {
      ...entry,
      choices,
      readiness,
      why,
      isAwaited: !choices.ok && choices.failure.code.endsWith('-running'),
      isInStandby: !choices.ok && choices.failure.code === 'already-promoted',
    };
  });

  const leftOutMembers = results.flatMap(({ application, wave, why, isAwaited, isInStandby }): LeftOutMember[] =>
    why === undefined
      ? []
      : [{ application, wave, why, ...(isAwaited && { isAwaited }), ...(isInStandby && { isInStandby }) }],
  );
  const proposals = results.flatMap(({ choices }) => (choices.ok ? choices.value[0] : []));
  const members = results.filter(({ why }) => why === undefined);
  const group = await keepSharedDatabasesTogether(
    context,
    { id: '', name, members, leftOut: leftOutMembers },
    proposals,
  );

  const plans = proposals
    .filter(({ plan }) => group.members.some(({ application }) => application === plan.application))
    .map(({ plan, facts }) => {
      const leftBehind = listLeftBehindWarnings(listLeftByPlan(facts, group), plan.application);
      const notReady = listNotReadyWarnings(
        members.find(({ application }) => application === plan.application)?.readiness,
      );
      return { plan, facts, warnings: [...notReady, ...leftBehind, ...(facts.warnings ?? []).map(escapeEntities)] };
    });

  const at = new Date().toISOString();
  const applications = results.flatMap(({ application, wave, choices }) => {
    const why = group.leftOut.find((member) => member.application === application)?.why ?? null;
    const app = context.config.applications[application];
    return app ? [{ ...buildPlanData(application, app, { at, kind: 'promote', choices }), wave, leftOut: why }] : [];
  });

  const text = [
    `*Plan of the group ${name}.* Nothing has started.`,
    ...lines.formatGroupSummary(group, plans),
    ...lines.formatMemberLines(group, plans),
    `\`/dr plan ${entries[0]?.application}\` shows the steps of one.${countMovableMembers(context.config, name) === 0 ? '' : ` \`/dr promote ${name}\` asks for approval.`}`,
  ];
  yield { data: { group: name, at, applications }, text: text.join('\n') };
};

/** Returns the group's message as text, so that a terminal can follow it like one operation. */
export const queryGroupProgress: Query<'watch'> = async function* (context, { operation, newestOfApp = '' }) {
  const view = await loadGroupView(context, operation ?? newestOfApp);
  if (view === undefined) {
    const refusal = await refuseUnknownRequest(context, operation ?? newestOfApp);
    yield { data: { refused: refusal.code }, text: escapeEntities(formatRefusal(refusal)) };
    return;
  }
  const { group, members, config, now } = view;
  const outcome = findGroupOutcome(view) ?? null;
  const needsPeople = members.some((member) => isAwaitingDecision(getPhase(member, config, now)));
  const phase = outcome !== null ? 'ended' : needsPeople ? 'asking' : 'running';
  const groupText = formatGroupText(view);
  const data: WatchCommandData = {
    operation: {
      id: group.id,
      application: group.name,
      kind: getGroupMoveKind(group),
      phase,
      says: groupText,
      needsPeople,
      outcome,
    },
    lines: outcome === null ? [] : lines.formatMemberSummaryLines(listMoves(view), config, now),
    upTo: '0/0',
  };
  yield { data, appendix: buildGroupScreen(view), text: [escapeEntities(groupText), ...data.lines].join('\n') };
};
