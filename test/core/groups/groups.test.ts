import { describe, expect, test } from 'vitest';
import { findGroupName } from '../../../core/config/groups.ts';
import type { GroupRequest } from '../../../core/events/group-request.ts';
import { getGroupStatus, renderGroupMessage } from '../../../core/groups/group-message.ts';
import { renderGroupConfirmation, renderGroupModal } from '../../../core/groups/group-modals.ts';
import { findLeftOutReason, formatGroupSummary } from '../../../core/groups/lines.ts';
import { listGroupNotices, listTeamNotices } from '../../../core/groups/notices.ts';
import { isGroupRound } from '../../../core/operation/groups/groups.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import type { Plan } from '../../../core/plan/plan.ts';
import { createTerms } from '../../../core/plan/terms.ts';
import { parseCommand } from '../../../core/slack/commands.ts';
import { needsOwnMessage } from '../../../core/slack/messages/own-message.ts';
import { decideWave, isServedOnlyFrom, listUnverifiedApplications } from '../../../core/steps/preflight/waves.ts';
import { dialogFaults, messageFaults } from '../../../sandbox/rehearsal/invariants/short-decisions.ts';
import { complaintsOfView } from '../../../simulator/slack/blocks.ts';
import type { Message, View } from '../../../simulator/slack/model.ts';
import { getShop } from '../fixture.ts';
import {
  choicesOf,
  endedPromote,
  NONCE,
  type OperationStreams,
  requestedPromote,
  runningPromote,
  TEAM_CONFIG,
} from '../messages-world.ts';
import { buildPlacement, HOME, STANDBY } from '../placements.ts';

const createGroup = (...waves: readonly (readonly string[])[]): GroupRequest => ({
  id: 'promote-all-20261120-2314-7f3a',
  name: 'all',
  members: waves.flatMap((wave, at) => wave.map((name) => ({ application: name, wave: at + 1, operation: name }))),
  leftOut: [{ application: 'desk', wave: 1, why: 'It needs a detach.' }],
});

function toMember(streams: OperationStreams, application: string, group: GroupRequest): Operation {
  const operation = streams.operation();
  const plan = { ...operation.plan, application };
  const rounds = operation.rounds.map((round) => ({ ...round, plan }));
  return { ...operation, id: application, application, plan, rounds, request: { ...operation.request, group } };
}

const pause = (streams: OperationStreams, step: 'scale-out' | 'preflight', isOfWave?: true): OperationStreams =>
  streams.op('step-paused', { step, why: 'no', deadline: '2027', nonce: NONCE, ...(isOfWave && { isOfWave }) });

describe('thirty applications with the longest names', () => {
  const names = Array.from({ length: 30 }, (_, nth) => `application-with-a-long-name-${nth}`);
  const group = createGroup(names.slice(0, 5), names.slice(5));
  const members = names.map((name, nth) =>
    toMember(requestedPromote({ lag: nth === 7 ? 'no answer' : { lag_ms: nth * 10_000, age_s: 60 } }), name, group),
  );
  const { now } = requestedPromote();

  test('a group request lists the three worst data losses, with an unknown loss first', () => {
    const message = renderGroupMessage({ group, members, config: TEAM_CONFIG, now });
    expect(messageFaults({ ...message, files: [] } as unknown as Message)).toEqual([]);
    expect(message.text).toMatch(/30 applications to us-west-2 in 2 waves.*1 left out.*Worst loss: data loss UNKNOWN/s);
    expect(message.text.match(/name-\d+/g)).toEqual(['name-7', 'name-29', 'name-28']);
  });

  test('a group request that names recovered members fits the screen', () => {
    const users = [{ at: now, canWrite: 'all', regions: [HOME], routedTo: [HOME], writer: HOME }] as const;
    const some = members.map((member, nth) => (nth < 10 ? { ...member, users } : member));
    const message = renderGroupMessage({ group, members: some, config: TEAM_CONFIG, now });
    expect(messageFaults({ ...message, files: [] } as unknown as Message)).toEqual([]);
    expect(JSON.stringify(message.blocks)).toContain(`*Serving users again:* ${names[0]} and 9 more.`);
  });

  test('a group request counts the unmeasured data stores of all its applications', () => {
    const data = [{ kind: 's3-bucket', name: 'files', loss: 'not-measured', rpo_s: null, how: '' }] as const;
    const withStore = (member: Operation): Operation => ({
      ...member,
      facts: { ...member.facts, data },
      rounds: member.rounds.map((round) => ({ ...round, facts: { ...round.facts, data } })),
    });
    const some = members.slice(8).map((member, nth) => (nth === 0 || nth === 20 ? withStore(member) : member));
    const { text } = renderGroupMessage({ group, members: some, config: TEAM_CONFIG, now });
    expect(text).toMatch(/Worst loss: at most [^.]* lost, 2 stores not measured/);
    expect(text).toMatch(/name-28: at most [^.•]* lost, 1 store not measured/);
  });

  test('the group dialog lists every application, including an excluded one', () => {
    const content = renderGroupModal({ group, members, locksByMember: [], fingerprint: NONCE }, TEAM_CONFIG, '');
    expect(dialogFaults({ type: 'modal', content, draft: {}, errors: {} } as unknown as View)).toEqual([]);
    const text = JSON.stringify(content);
    expect(new Set(text.match(/name-\d+/g)).size).toBe(30);
    expect(text).toContain('*desk is left out.* It needs a detach. *Later waves do not wait for it.*');
  });

  test('both dialogs keep the fault of each member that is not ready, and the whole of a cut warning', () => {
    const notReady = members.map((member, nth) => {
      const fails = [
        `ECS service ${member.application}/${'web-'.repeat(nth)}web in us-west-2: its image ${nth} is in us-east-1`,
      ];
      const readiness = { lookedAt: now, fails, counts: { fail: 2, warn: 0, unknown: 0 } };
      const facts = { ...member.facts, warnings: ['ECS service shop/web in us-east-1: its digest is deleted.'] };
      const rounds = member.rounds.map((round) => ({ ...round, facts }));
      return { ...member, facts, rounds, request: { ...member.request, readiness } } as Operation;
    });
    const binding = { hash: NONCE, nonce: NONCE, rounds: [1] };
    for (const content of [
      renderGroupModal({ group, members: notReady, locksByMember: [], fingerprint: NONCE }, TEAM_CONFIG, ''),
      renderGroupConfirmation({ group, members: notReady, config: TEAM_CONFIG, now }, 'approve', binding),
    ]) {
      expect(complaintsOfView(content, 'modal')).toEqual([]);
      expect(dialogFaults({ type: 'modal', content, draft: {}, errors: {} } as unknown as View)).toEqual([]);
      const text = JSON.stringify(content);
      expect(new Set(text.match(/: its image \d+ is in us-east-1/g)).size).toBe(30);
      expect(text.match(/its digest is deleted/g)).toHaveLength(1);
    }
  });
});

test('a group excludes an application whose plan detaches a cluster or advises against moving', () => {
  const [{ plan, facts } = requestedPromote().operation()] = choicesOf();
  const detach = { ...plan, database: { ...plan.database, method: 'detach' } } as Plan;
  expect(findLeftOutReason({ plan, facts })).toBeUndefined();
  expect(findLeftOutReason({ plan: detach, facts })).toMatch(/stays writable.*`\/dr promote shop`/);
  expect(findLeftOutReason({ plan, facts: { ...facts, stay: 'users are served' } })).toMatch(/proposes not to move/);
});

test('a group includes a read replica and warns about two writers and a slow failback', () => {
  const [{ plan, facts } = requestedPromote().operation()] = choicesOf();
  const replica = { ...plan, database: { ...plan.database, kind: 'rds-replica', method: 'detach' } } as Plan;
  expect(findLeftOutReason({ plan: replica, facts })).toBeUndefined();
  expect(formatGroupSummary(createGroup(['shop']), [{ plan: replica, facts, warnings: [] }]).at(-1)).toMatch(
    /two writers.*deletes 1 old database.*hours/,
  );
});

describe('waves of a group failover', () => {
  const group = createGroup(['identity', 'mail'], ['shop']);
  const decide = (earlier: OperationStreams, waited_s = 60, own = requestedPromote().approve()) =>
    decideWave(
      toMember(own, 'shop', group),
      [toMember(earlier, 'identity', group), toMember(endedPromote(), 'mail', group)],
      Date.parse(endedPromote().now) + waited_s * 1000,
    ).do;
  const ended = (outcome: 'failed' | 'succeeded') => runningPromote().op('operation-ended', { outcome, why: '' });

  test('a wave starts only after every earlier application is verified to serve users', () => {
    expect(decide(endedPromote())).toBe('release');
    expect(decide(runningPromote())).toBe('wait');
    expect(decide(ended('succeeded'))).toBe('pause');
  });

  test('a wave pauses if an earlier move fails, pauses or takes over ten minutes', () => {
    expect(decide(ended('failed'))).toBe('pause');
    expect(decide(pause(runningPromote(), 'scale-out'))).toBe('pause');
    expect(decide(runningPromote(), 590)).toBe('wait');
    expect(decide(runningPromote(), 601)).toBe('pause');
  });

  test('a wave checks an earlier application directly only if that move ended unverified', () => {
    const own = toMember(requestedPromote().approve(), 'shop', group);
    const listEarlier = (identity: OperationStreams) => [
      toMember(identity, 'identity', group),
      toMember(endedPromote(), 'mail', group),
    ];
    expect(listUnverifiedApplications(own, listEarlier(pause(runningPromote(), 'scale-out')))).toEqual([]);
    expect(listUnverifiedApplications(own, listEarlier(ended('failed')))).toEqual(['identity']);
    expect(decideWave(own, listEarlier(ended('failed')), Date.parse(endedPromote().now), ['identity']).do).toBe(
      'release',
    );
  });

  test('an application counts as moved only when all traffic and the database writer have moved', () => {
    const isMoved = (dns: string[], region: string) => {
      const placement = buildPlacement({ dns });
      const writer = { known: true, value: { region, takesRemoteWrites: true }, at: placement.at } as const;
      return isServedOnlyFrom({ ...placement, writer }, STANDBY);
    };
    expect([isMoved([STANDBY], STANDBY), isMoved([STANDBY], HOME), isMoved([HOME, STANDBY], STANDBY)]).toEqual([
      true,
      false,
      false,
    ]);
  });

  test('a paused wave explains what the earlier move is waiting for', () => {
    const explain = (earlier: OperationStreams) =>
      decideWave(
        toMember(requestedPromote().approve(), 'shop', group),
        [toMember(endedPromote(), 'mail', group), toMember(earlier, 'identity', group)],
        Date.parse(endedPromote().now) + 601_000,
      );
    const why = 'An earlier wave does not serve users in us-west-2 yet: identity';
    expect(explain(runningPromote())).toEqual({ do: 'pause', why });
    expect(explain(runningPromote().op('step-looked', { step: 'promote-database', says: 'it fails over' }))).toEqual({
      do: 'pause',
      why: `${why}. The move of identity says: "it fails over"`,
    });
  });

  test('a paused wave waits ten more minutes after Retry', () => {
    const retried = pause(requestedPromote().approve(), 'preflight', true)
      .pass(600)
      .op('step-resumed', { step: 'preflight', choice: 'retry', by: 'bo' });
    expect(decide(ended('failed'), 700, retried)).toBe('wait');
    expect(decide(ended('failed'), 900, retried)).toBe('pause');
  });
});

test('a group member gets its own message only if it needs a separate decision', () => {
  const group = createGroup(['shop']);
  const needs = (streams: OperationStreams) => needsOwnMessage(toMember(streams, 'shop', group));
  expect(
    [requestedPromote(), runningPromote(), endedPromote(), pause(requestedPromote().approve(), 'preflight', true)].some(
      needs,
    ),
  ).toBe(false);
  expect(
    [requestedPromote().approve().ask('the writer moved'), pause(runningPromote(), 'scale-out')].every(needs),
  ).toBe(true);
  const single = requestedPromote().operation();
  expect(isGroupRound(single, single.rounds[0])).toBe(false);
});

describe('group names in commands', () => {
  const groups = { all: [['shop', 'blog']] };
  const parse = (text: string) => {
    const parsed = parseCommand(text, ['shop', 'blog'], groups);
    return parsed.ok ? parsed.value.command : parsed.failure;
  };

  test('promote, abort, failback, report and status accept a group name', () => {
    expect(parse('promote All home is lost')).toMatchObject({ application: 'all', reason: 'home is lost' });
    expect(parse('abort all a false alarm')).toMatchObject({ running: 'all' });
    expect(parse('failback all')).toMatchObject({ application: 'all' });
    expect(parse('report all')).toMatchObject({ newestOfApp: 'all' });
    expect(parse('status all')).toMatchObject({ application: 'all' });
    expect(parse('promote alll')).toMatchObject({ sentence: expect.stringContaining('Did you mean `all`?') });
    expect(parse('promote shop all tasks fail')).toMatchObject({ application: 'shop', reason: 'all tasks fail' });
  });

  test.each(['drill', 'unfence', 'lock'])('%s does not accept a group', (command) => {
    expect(parse(`${command} all for now`)).toMatchObject({ code: 'group-not-taken' });
  });

  test('finds a group by its name or by its request id', () => {
    const find = (word: string) => findGroupName({ ...TEAM_CONFIG, groups }, word);
    expect(['all', 'promote-all-20261120-2314-7f3a'].map(find)).toEqual(['all', 'all']);
    expect(['shop', 'promote-shop-20261120-2314-7f3a', ''].map(find)).toEqual([undefined, undefined, undefined]);
  });
});

test('a group’s summary counts a member as moved if it failed after its writer and users had moved', () => {
  const group = { ...createGroup(['shop']), leftOut: [] };
  const renderFailed = (streams: OperationStreams) => {
    const members = [toMember(streams.op('operation-ended', { outcome: 'failed', why: '' }), 'shop', group)];
    return renderGroupMessage({ group, members, config: TEAM_CONFIG, now: streams.now }).text;
  };
  const moved = runningPromote()
    .done('promote-database', 'moved')
    .start('switch-traffic')
    .done('switch-traffic', 'moved');
  expect(renderFailed(moved)).toMatch(/^MOVED WITH FAILURES.*1 of 1 application moved.*FAILED: 1/s);
  expect(renderFailed(runningPromote())).toMatch(/^FAILED.*0 of 1 application moved/s);
});

test('a group’s summary does not count an application already in the standby as left behind', () => {
  const inStandby = { application: 'blog', wave: 1, why: '', isInStandby: true } as const;
  const renderEnd = (leftOut: GroupRequest['leftOut']): string => {
    const group = { ...createGroup(['shop']), leftOut };
    return renderGroupMessage({
      group,
      members: [toMember(endedPromote(), 'shop', group)],
      config: TEAM_CONFIG,
      now: endedPromote().now,
    }).text;
  };
  expect(renderEnd([inStandby])).toMatch(/^DONE.*1 of 1 application moved.*Already in us-west-2: 1 \(blog\)/s);
  expect(renderEnd([inStandby, ...createGroup().leftOut])).toMatch(/^PARTLY MOVED.*1 of 2.*Left out: 1 \(desk\)/s);
});

test('a group’s final message shows the longest downtime and the largest data loss', () => {
  const group = { ...createGroup(['shop', 'blog']), leftOut: [] };
  const members = [toMember(endedPromote({}, { rpo_s: 54 }), 'shop', group), toMember(endedPromote(), 'blog', group)];
  const { text } = renderGroupMessage({ group, members, config: TEAM_CONFIG, now: endedPromote().now });
  expect(text).toMatch(/Longest downtime: at least 6 min 12 s \(shop\)/);
  expect(text).toContain('Most writes lost: at most 54 s (shop); not known for blog.');
  expect(text.match(/do not use us-east-1, and do not apply/gi)).toHaveLength(1);
});

describe('notifications for a group of 100 applications', () => {
  const names = Array.from({ length: 100 }, (_, nth) => `app-${nth}`);
  const group = createGroup(names.slice(0, 99), names.slice(99));
  const listNotices = (streams: OperationStreams, count: number, notifiedKeys: readonly string[] = []) => {
    const members = names
      .slice(0, count)
      .map((name) => ({ operation: toMember(streams, name, group), op: streams.events() }));
    return listGroupNotices(group, members, notifiedKeys, TEAM_CONFIG);
  };

  test('new database endpoints are announced with one mention per wave', () => {
    const data = { by: 'detach', copiedUntil: null, why: '', endpoint: 'west.example.com', standalone: true };
    const streams = runningPromote().op('step-done', {
      step: 'promote-database',
      outcome: 'done',
      detail: 'moved',
      data,
    });
    const first = listNotices(streams, 2);
    expect(first[0]?.lines[1]).toMatch(/^• \*Give app-1 its new database address.*west\.example\.com/);
    const notifiedKeys = first.flatMap(({ keys }) => keys);
    const countLines = (count: number) =>
      listNotices(streams, count, notifiedKeys).map(({ lines, isBroadcast }) => [lines.length, isBroadcast]);
    expect([first[1]?.isBroadcast, countLines(2), countLines(99)]).toEqual([true, [], [[97, false]]]);
    expect(countLines(100).at(-1)).toEqual([1, true]);
  });
});

describe('four teams of three approvers', () => {
  const names = ['a', 'b', 'c', 'd'];
  const group = { ...createGroup(names), leftOut: [] };
  const listIds = (name: string): string[] => [1, 2, 3].map((nth) => `${name}${nth}`);
  const toPerson = (id: string) => ({ name: id, slack: [`U${id}`], approver: true });
  const people = names.flatMap(listIds).map((id) => [id, toPerson(id)] as const);
  const teamsConfig = {
    ...TEAM_CONFIG,
    people: Object.fromEntries(people),
    applications: Object.fromEntries(names.map((name) => [name, { ...getShop(), approvers: listIds(name) }])),
  };
  const listMembers = (streams: OperationStreams, count: number): Operation[] =>
    names.slice(0, count).map((name) => {
      const member = toMember(streams, name, group);
      return { ...member, request: { ...member.request, terms: createTerms(teamsConfig, 'promote', name) } };
    });
  const toView = (count: number) => ({
    group,
    members: listMembers(requestedPromote(), count),
    config: teamsConfig,
    now: requestedPromote().now,
  });
  const listMentions = (notices: readonly { readonly lines: readonly string[] }[]) =>
    notices.map(({ lines }) => lines[0]?.match(/(?<=<@U)\w+/g));

  test('approvers who do not fit in the group message are mentioned in its thread', () => {
    const view = toView(4);
    expect(renderGroupMessage(view).text.match(/<@U/g)).toHaveLength(8);
    const notices = listTeamNotices(view, getGroupStatus(view).notificationKeys);
    expect(listMentions(notices)).toEqual([['c3'], ['d1', 'd2', 'd3']]);
    expect(notices[1]?.lines[0]).toContain('APPROVAL NEEDED for d.');
  });

  test('a team whose approval is requested later gets a separate mention', () => {
    expect(listTeamNotices(toView(2), ['a/1', 'b/1'])).toEqual([]);
    expect(listMentions(listTeamNotices(toView(2), ['a/1']))).toEqual([['b1', 'b2', 'b3']]);
  });

  test('each team is notified of its own new database endpoint', () => {
    const data = { by: 'detach', copiedUntil: null, why: '', endpoint: 'west.example.com', standalone: true };
    const streams = runningPromote().op('step-done', {
      step: 'promote-database',
      outcome: 'done',
      detail: 'moved',
      data,
    });
    const members = listMembers(streams, 2).map((operation) => ({ operation, op: streams.events() }));
    const broadcasts = listGroupNotices(group, members, [], teamsConfig).filter(({ isBroadcast }) => isBroadcast);
    expect(listMentions(broadcasts)).toEqual([listIds('a'), listIds('b')]);
  });
});
