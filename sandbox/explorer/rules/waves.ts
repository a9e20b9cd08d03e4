import { isWaveRequest } from '../../../core/events/group-request.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import type { World } from '../../world/world.ts';
import { MINUTE_MS } from '../stage.ts';
import { readTruth, type Truth } from '../truth/truth.ts';
import { type Rule, requestedAt_ms } from './rule.ts';

/** A switchover and the change of a name may end some minutes apart, although they began together. */
const MAX_APART_MINUTES = 5;
/** A post may ask for members whose rounds begin a minute later. */
const MAX_POST_LEAD_MS = 1.5 * MINUTE_MS;
const MAX_POST_DELAY_MS = 3 * MINUTE_MS;

/** An application is where its writer is. Without a database, it is where its users are. */
const findPlace = ({ routedTo, writer }: Truth): string | undefined => writer ?? routedTo;

const hasSkipVote = ({ rounds }: Operation): boolean =>
  rounds.some(({ votes }) => votes.some(({ choice }) => choice === 'skip'));

/** Returns whether a new message since then mentions a person who may approve for the application. Edits notify no one. */
function isApproverMentioned({ config, slack }: World, application: string, since_ms: number): boolean {
  const { approvers } = config.applications[application] ?? {};
  const accounts = Object.entries(config.people).flatMap(([id, { approver, slack: ids }]) =>
    approver && approvers?.includes(id) !== false ? ids : [],
  );
  return slack.workspace.messages.ever(config.slack.channel).some(({ ephemeralFor, revisions: [first] }) => {
    if (ephemeralFor !== undefined || first === undefined || first.at_ms < since_ms) return false;
    const text = JSON.stringify([first.text, first.blocks]);
    return text.includes('<!subteam') || accounts.some((account) => text.includes(`<@${account}>`));
  });
}

export const WAVES: Readonly<Record<string, Rule>> = {
  /** An application of a group begins to move only after the standby has served every earlier wave, or after a skip. */
  'waves-in-order': ({ stage, world, app, fail }) => {
    const served = new Set<string>();
    return {
      onSample: (_, operation) => {
        const { members = [] } = operation?.request.group ?? {};
        const own = members.find(({ application }) => application === app.name)?.wave ?? 0;
        const earlier = world.applications.filter(({ name }) =>
          members.some(({ application, wave }) => application === name && wave < own),
        );
        for (const other of earlier) {
          if (readTruth(world, other).servedIn.includes(other.config.standby))
            served.add(`${operation?.id}/${other.name}`);
        }
        const isSkipped = operation !== undefined && hasSkipVote(operation);
        const missing = earlier.find(({ name }) => !served.has(`${operation?.id}/${name}`));
        if (missing === undefined || isSkipped || !operation?.steps.has('scale-out') || stage.isChangedByHand()) return;
        fail(`it moves, and the standby has not served ${missing.name}`);
      },
    };
  },

  /** From a wave's request on, partners are never in different regions for 5 minutes without a fault, unless people skip. */
  'partners-stay-together': ({ stage, world, app, setup, fail, countMinutes }) => {
    const partner = app === stage.app && 'partner' in setup ? world.applications.find((one) => one !== app) : undefined;
    if (partner === undefined) return {};
    return {
      onSample: (truth) => {
        const [place, partnerPlace] = [truth, readTruth(world, partner)].map(findPlace);
        const isApart = place !== undefined && partnerPlace !== undefined && place !== partnerPlace;
        if (countMinutes(isApart && stage.faults.size === 0) <= MAX_APART_MINUTES) return;

        const operations = [app, partner].flatMap((one) => stage.listOperations(one));
        const wave = operations.find(({ request }) => isWaveRequest(request.group));
        if (wave === undefined || stage.isChangedByHand()) return;
        if (operations.some((one) => requestedAt_ms(one) >= requestedAt_ms(wave) - MINUTE_MS && hasSkipVote(one)))
          return;
        fail(`it is in ${place}, and no one agreed to leave its partner ${partner.name} in ${partnerPlace}`);
      },
    };
  },

  /** Each question of a wave's member mentions its own approvers in a new message, and the wave's end is a new post. */
  'wave-calls-people': ({ stage, world, app, posts, fail }) => ({
    onSample: ({ at_ms }, operation) => {
      const round = isWaveRequest(operation?.request.group) ? operation?.rounds.at(-1) : undefined;
      if (round === undefined || round.decision !== undefined || operation?.abort !== undefined) return;
      const asked_ms = Date.parse(round.askedAt);
      if (at_ms - asked_ms < MAX_POST_DELAY_MS || stage.wasHindered('slack', asked_ms - MINUTE_MS, at_ms)) return;
      if (!isApproverMentioned(world, app.name, asked_ms - MAX_POST_LEAD_MS))
        fail('its wave has asked for 3 minutes, and no new message mentions its approvers');
    },
    onEnd: () => {
      for (const { id, request } of stage.listOperations(app)) {
        if (!isWaveRequest(request.group) || request.group?.members[0]?.operation !== id) continue;
        const ends = request.group.members.map(({ operation }) => world.operation(operation)?.ended?.at ?? '');
        const ended_ms = Math.max(...ends.map(Date.parse));
        const due_ms = ended_ms + MAX_POST_DELAY_MS;
        if (!(due_ms < stage.now_ms()) || stage.wasHindered('slack', ended_ms - MINUTE_MS, due_ms)) continue;
        if (
          !posts.some(({ at_ms, isInChannel, isNew }) => isNew && isInChannel && at_ms >= ended_ms && at_ms <= due_ms)
        )
          fail('its wave has ended without a new message', due_ms);
      }
    },
  }),
};
