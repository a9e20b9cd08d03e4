import { expect, test } from 'vitest';
import type { NewEvent } from '../../../../core/events/events.ts';
import { withClaims } from '../../../../core/wording/claims.ts';
import { endedPromote, OperationStreams, requestedPromote, runningPromote } from '../../../core/messages-world.ts';
import { caught, ID, planOf, Stage, shown } from './stage.ts';

caught('one-line-once', [
  ['a line that is told twice', (s) => tell(s, 'Move the traffic: put the flag', 1, 1), /told again: <!date\^1\^/],
  ['the same words at another time', (s) => tell(s, 'Move the traffic: put the flag', 1, 2), /told again: <!date\^2\^/],
  [
    'an event that is told twice, even of those that come again',
    (s) => tell(s, 'Database, as AWS says: available', 3, 3),
    /told again/,
  ],
]);

caught('words-for-people', [
  ['JSON', (s) => tell(s, 'Rolled back: ecs web to {"min":1}', 1), /JSON: .*"min":1/],
  ['a time of a machine', (s) => tell(s, 'in step since 2026-11-20T04:17:46.895Z', 1), /a time as machines write it/],
  ['what is missing', (s) => tell(s, 'the writer is in undefined', 1), /a missing value/],
  ['a raw lag', (s) => tell(s, 'lag 1727.338 ms', 1), /milliseconds that no one can read/],
  ['a plural of one', (s) => tell(s, 'in step for 1 minutes', 1), /a plural of one/],
  ['a placeholder', (s) => tell(s, 'the switchover took not measured', 1), /a placeholder in a sentence/],
]);

const again = (): OperationStreams =>
  requestedPromote()
    .op('approval-decided', { round: 1, decision: 'expired', by: [], votes: { seq: 0, mac: '' } })
    .pass(5)
    .ask('no approver answered');

caught('people-are-called', [
  [
    'a new question that only an edit shows',
    (s) => shown(s, requestedPromote(), again(), runningPromote()),
    /"asking, round 2" was shown by an edit alone/,
  ],
  [
    'buttons far below',
    (s) => {
      const text = 'APPROVAL NEEDED: <@U0BO>';
      const words = { type: 'section', text: { type: 'mrkdwn', text: 'why this is needed, at length. '.repeat(20) } };
      const button = { type: 'button', action_id: 'approve', text: { type: 'plain_text', text: 'Approve ...' } };
      const shown = { operation: ID, phase: 'asking', round: 1, missing: 1, at_s: 1 };
      const head = { type: 'header', text: { type: 'plain_text', text: 'x' }, block_id: JSON.stringify(shown) };
      const { config, slack } = s.world;
      const { spec, messages } = slack.workspace;
      const blocks = [head, words, { type: 'actions', elements: [button] }];
      const at = { channel: config.slack.channel, user: spec.botUserId, fromApp: true, by: 'muster-notify' };
      messages.post({ ...at, text, blocks });
    },
    /the buttons come after \d+ lines of a phone/,
  ],
]);

const decision = (above: string, below = ''): ((stage: Stage) => void) => {
  const section = (text: string) => ({ type: 'section', text: { type: 'mrkdwn', text } });
  const button = { type: 'button', action_id: 'approve', text: { type: 'plain_text', text: 'Approve ...' } };
  return ({ world: { config, slack } }) => {
    const { spec, messages } = slack.workspace;
    const at = { channel: config.slack.channel, user: spec.botUserId, fromApp: true, by: 'muster-notify' };
    const blocks = [section(above), { type: 'actions', elements: [button] }, section(below || 'x')];
    messages.post({ ...at, text: 'x', blocks });
  };
};

caught('short-decisions', [
  ['a hundred words before the button', decision('a '.repeat(101).trim()), /101 words before the first button/],
  ['a plan below the button', decision('x', 'a\n'.repeat(12)), /a request for a decision of 14 lines/],
]);

/** Two events at different times whose lines have the same words, and what happened between them. */
const twice = async (
  event: NewEvent,
  between: readonly NewEvent[],
  second = event,
  killed?: string,
): Promise<readonly string[]> => {
  const stage = new Stage();
  const { world } = stage;
  const { workspace } = world.slack;
  const message = { channel: world.config.slack.channel, user: workspace.spec.botUserId, fromApp: true, by: 'x' };
  const { ts } = workspace.messages.post({ ...message, text: 'root', blocks: [] });
  const posted: NewEvent = { type: 'message-posted', by: 'muster', data: { channel: message.channel, ts } };
  stage.append(world.streams.view(ID), posted);
  for (const one of [event, ...between, second]) {
    stage.append(world.streams.op(ID), one);
    if (one === event || one === second) {
      const text = at(Math.floor(world.clock.now_ms() / 1000))('the same words');
      workspace.messages.post({ ...message, text, blocks: [], thread_ts: ts });
    }
    if (one.type === 'step-refused' && killed !== undefined) {
      const line = { at_ms: world.clock.now_ms(), level: 'PLATFORM', functionName: killed, message: 'signal: killed' };
      Object.assign(world.lambda, { logs: [line] });
    }
    await stage.bare.pass(2);
  }
  return stage.violations().filter((one) => one.includes('Z one-line-once: '));
};

const by = 'muster';
const flag: NewEvent = {
  type: 'step-acting',
  by,
  data: { step: 'switch-traffic', act: { kind: 'put-flag', flag: 'f' } },
};
const stop: NewEvent = {
  type: 'step-acting',
  by,
  data: {
    step: 'fence',
    act: {
      kind: 'set-capacity',
      service: { kind: 'ecs', name: 'web' },
      region: 'us-east-1',
      capacity: { min: 0, desired: 0, max: 0 },
    },
  },
};
const home = (verdict: 'impaired' | 'healthy'): NewEvent => ({
  type: 'home-observed',
  by,
  data: { verdict, says: '' },
});
const retried = (step: 'switch-traffic' | 'scale-out'): NewEvent => ({
  type: 'step-resumed',
  by: 'bo',
  data: { step, choice: 'retry', by: 'bo' },
});
const lifted: NewEvent = { type: 'fence-lifted', by, data: { cause: 'rejoined', why: '', restores: true } };
const database: NewEvent = {
  type: 'database-observed',
  by,
  data: { step: 'promote-database', writer: 'us-east-1', movement: 'settled', says: 'available' },
};
const decided = (decision: 'approved' | 'expired'): NewEvent => ({
  type: 'approval-decided',
  by,
  data: { round: 2, decision, by: [], votes: { seq: 0, mac: '' } },
});
const givenUp: NewEvent = {
  type: 'step-cancelled',
  by,
  data: { step: 'switch-traffic', act: { kind: 'put-flag', flag: 'f' }, why: '' },
};
const rescue = (state: 'copying' | 'refused'): NewEvent => ({
  type: 'rescue-observed',
  by,
  data: { state, snapshot: null, says: '' },
});
const paged: NewEvent = { type: 'approval-paged', by, data: { round: 1, stage: 1, stages: 2, why: '' } };
const pageFailed: NewEvent = { type: 'approval-page-failed', by, data: { round: 1, stage: 1, error: '' } };
const rolledBack: NewEvent = { type: 'operation-undone', by, data: { done: [], left: [] } };
const baked: NewEvent = { type: 'side-scaled-in', by, data: { region: 'us-east-1', done: [], left: [] } };
const restored: NewEvent = { type: 'home-restored', by, data: { done: [], left: [] } };
const blocked: NewEvent = { type: 'intent-blocked', by, data: { cause: 'moved', command: '', says: 'the same words' } };
const met: NewEvent = { type: 'intent-met', by, data: {} };

test.each([
  ['a step makes the same change after a new approval', flag, [decided('approved')], [decided('expired')]],
  ['AWS gives up a call that was made again', givenUp, [flag], [stop]],
  ['the copy of the rescue snapshot is refused again', rescue('refused'), [rescue('copying')], []],
  ['a page is sent again after it failed', paged, [pageFailed], []],
  ['a rollback had another result meanwhile', rolledBack, [{ ...rolledBack }], [baked]],
  ['the end of a bake had another result meanwhile', baked, [{ ...baked }], [restored]],
  ['the restore of home had another result meanwhile', restored, [{ ...restored }], [baked]],
  ['a step that was retried makes the same change again', flag, [retried('switch-traffic')], [retried('scale-out')]],
  ['home is stopped again once it has got back what the fence took', stop, [lifted], []],
  ['home is again as it was before', home('impaired'), [home('healthy')], []],
  ['the application is moved outside Muster again after its return', blocked, [met], []],
  ['the application returns again after another move outside Muster', met, [blocked], []],
] as const)('a Slack update may be repeated only if %s', async (_, event, between, other) => {
  expect(await twice(event, between)).toEqual([]);
  expect(await twice(event, other)).toEqual([expect.stringContaining('told again')]);
});

test('a Slack update about a skipped step may be repeated only for a different pause', async () => {
  const voter = { round: 1, planHash: '', identity: 'bo', slackUser: 'U0BO', accepted: true, click: '' };
  const skip = (pausedAt: string): NewEvent => ({
    type: 'vote',
    by: 'bo',
    data: { ...voter, choice: 'skip', step: 'switch-traffic', pausedAt },
  });
  expect(await twice(skip('1'), [], skip('2'))).toEqual([]);
  expect(await twice(skip('1'), [])).toEqual([expect.stringContaining('told again')]);
});

test('a Slack update about a rejected call may be repeated only if the step was killed', async () => {
  const act = { kind: 'put-flag', flag: 'f' } as const;
  const refused: NewEvent = { type: 'step-refused', by, data: { step: 'switch-traffic', act, error: '' } };
  expect(await twice(flag, [refused], flag, 'muster-traffic')).toEqual([]);
  expect(await twice(flag, [refused], flag, 'muster-notify')).toEqual([expect.stringContaining('told again')]);
});

test('a Slack update about the database’s state may be repeated', async () => {
  expect(await twice(database, [])).toEqual([]);
});

const at =
  (time: number) =>
  (words: string): string =>
    `<!date^${time}^{time_secs}|then> ${words}`;

const tell = (stage: Stage, words: string, ...times: readonly number[]): void =>
  inThread(
    stage,
    times.map((time, nth) => `${at(time)(words)}\n${at(time)(`beside it ${nth}`)}`),
  );

function inThread({ world }: Stage, texts: readonly string[]): void {
  const { workspace } = world.slack;
  const { channel } = world.config.slack;
  const message = { channel, user: workspace.spec.botUserId, fromApp: true, by: 'muster-notify', blocks: [] };
  const root = workspace.messages.post({ ...message, text: 'root' });
  for (const text of texts) workspace.messages.post({ ...message, text, thread_ts: root.ts });
}

const uncounted = (): OperationStreams =>
  new OperationStreams()
    .draft()
    .pass(20)
    .op('operation-requested', { reason: 'home is dark', choice: 'proposed', notCounted: 'outside the group' }, 'ana')
    .pass(3)
    .ask();

const moved = (outcome: 'done' | 'failed'): OperationStreams =>
  runningPromote().pass(900).start('switch-traffic').done('switch-traffic', 'it is over', outcome);

caught('root-never-backwards', [
  [
    'an end that is taken back',
    (s) => shown(s, endedPromote(), runningPromote()),
    /"running" over "ended \(succeeded\)", which was the end/,
  ],
  ['a request over what runs', (s) => shown(s, runningPromote(), requestedPromote()), /"asking" over "running"/],
  [
    'an older drawing',
    (s) => shown(s, runningPromote(), requestedPromote()),
    /drawn at \d+ over what was drawn at \d+/,
  ],
  [
    'a step that waits again',
    (s) => shown(s, runningPromote(), requestedPromote().approve().start('preflight')),
    /the step promote-database was r and is w/,
  ],
  [
    'a step that comes to something else',
    (s) => shown(s, moved('done'), moved('failed')),
    /the step switch-traffic was d and is f/,
  ],
  ['approvals that are fewer', (s) => shown(s, requestedPromote(), uncounted()), /approvals were taken back/],
  [
    'an abort that is forgotten',
    (s) => shown(s, requestedPromote().vote('bo', 'abort'), requestedPromote().approve()),
    /an abort was accepted/,
  ],
]);

test('only an operation’s end may be older than the drawing before it', () => {
  const listFaults = (next: OperationStreams) => {
    const stage = new Stage();
    shown(stage, runningPromote().pass(310), next);
    return stage.violations().filter((one) => one.includes('root-never-backwards'));
  };
  expect(listFaults(endedPromote())).toEqual([]);
  expect(listFaults(runningPromote())).toEqual([expect.stringContaining('over what was drawn at')]);
});

test.each([
  ['us-west-2', [expect.stringMatching(/served in us-west-2, and they reach us-east-1/)]],
  ['us-east-1', []],
])('a DONE message that names %s is checked against the region that users reach', (region, expected) => {
  const stage = new Stage().drafted(planOf('switchover')).op('step-started', { step: 'verify', region: 'us-west-2' });
  const { messages, spec } = stage.world.slack.workspace;
  const state = { operation: ID, phase: 'ended', what: 'succeeded', round: 1, at_s: 1 };
  const blocks = [
    { type: 'divider', block_id: JSON.stringify(state) },
    withClaims({ type: 'divider' }, { users: { canWrite: 'all', regions: [region], at_s: 1 } }),
  ];
  const author = { user: spec.botUserId, fromApp: true, by: 'muster-notify' };
  messages.post({ ...author, channel: stage.world.config.slack.channel, text: 'DONE', blocks });
  expect(stage.violations().filter((one) => one.includes('done-is-reached'))).toEqual(expected);
});
