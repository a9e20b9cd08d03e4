import { expect, test } from 'vitest';
import type { Config } from '../../../../core/base/config/schema.ts';
import { known } from '../../../../core/base/observed.ts';
import type { StepId } from '../../../../core/base/step-rules.ts';
import { renderGroupMessage } from '../../../../core/groups/group-message.ts';
import { renderGroupConfirmation, renderGroupModal } from '../../../../core/groups/group-modals.ts';
import { MUSTER_IDENTITY } from '../../../../core/operation/armed.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import type { Plan, PlanFacts } from '../../../../core/plan/plan.ts';
import { createTerms } from '../../../../core/plan/terms.ts';
import { renderApprovalModal, renderPauseDecisionModal } from '../../../../core/slack/messages/confirm.ts';
import { renderPlanModal } from '../../../../core/slack/messages/modals.ts';
import { renderApprovalReply, renderRootMessage } from '../../../../core/slack/messages/root.ts';
import type { Message as Rendered } from '../../../../core/wording/block-kit.ts';
import { hiddenButtons } from '../../../../sandbox/rehearsal/invariants/people-are-called.ts';
import { dialogFaults, messageFaults } from '../../../../sandbox/rehearsal/invariants/short-decisions.ts';
import { complaintsOfBlocks, complaintsOfView } from '../../../../simulator/slack/blocks.ts';
import type { Message, View } from '../../../../simulator/slack/model.ts';
import { renderMessage } from '../../../../simulator/slack/render.ts';
import { WaveWorld } from '../../../lambdas/wave-world.ts';
import { NONCE, OperationStreams, requestedPromote, runningPromote, TEAM_CONFIG } from '../../messages-world.ts';

const NOW = '2026-11-20T23:16:00.000Z';
const LATER = '2026-11-20T23:40:00.000Z';
const fill = (length: number): string => 'a long text '.repeat(30).slice(0, length);
const LOCK = { seq: 1, by: 'dora', at: NOW, reason: fill(300) };

/** As many approvers as a message mentions, with ids as long as Slack's, and an on-call group. */
const LARGE_TEAM = {
  ...TEAM_CONFIG,
  slack: { ...TEAM_CONFIG.slack, onCallGroup: 'S0123456789' },
  people: {
    ...TEAM_CONFIG.people,
    ...Object.fromEntries(
      [1, 2, 3, 4, 5, 6].map((n) => [
        `p${n}`,
        { ...TEAM_CONFIG.people['bo'], name: `P ${n}`, slack: [`U012345678${n}`] },
      ]),
    ),
  },
} as Config;
const TEAMS = [
  ['three approvers', TEAM_CONFIG],
  ['nine approvers and an on-call group', LARGE_TEAM],
] as const;

const toMessage = (message: Rendered): Message => ({ ...message, files: [] }) as unknown as Message;
const listFaults = (message: Rendered): readonly string[] => [
  ...messageFaults(toMessage(message)),
  ...hiddenButtons(toMessage(message)),
];
const listDialogFaults = (content: unknown): readonly string[] =>
  dialogFaults({ type: 'modal', errors: {}, draft: {}, content } as View);

type Change = (operation: Operation) => Operation;

/** Returns the operation with each subset of the changes. */
const combine = (operation: Operation, changes: readonly Change[]): readonly Operation[] =>
  changes.reduce<readonly Operation[]>((all, change) => all.flatMap((one) => [one, change(one)]), [operation]);

const changeRound =
  (change: (round: Operation['rounds'][number]) => object): Change =>
  (operation) => ({
    ...operation,
    rounds: operation.rounds.map((round, index, all) =>
      index === all.length - 1 ? { ...round, ...change(round) } : round,
    ),
  });
const changeFacts = (more: Partial<PlanFacts>): Change =>
  changeRound(({ facts }) => ({ facts: { ...facts, ...more } }));
const changePlan = (more: object, database: object = {}): Change =>
  changeRound(({ plan }) => ({ plan: { ...plan, ...more, database: { ...plan.database, ...database } } }));
const changeRequest =
  (change: (request: Operation['request']) => object): Change =>
  (operation) => ({ ...operation, request: { ...operation.request, ...change(operation.request) } });
const changeApp = (more: object): Change =>
  changeRequest(({ terms }) => ({ terms: { ...terms, app: { ...terms.app, ...more } } }));
const askTeam = (team: Config): Change =>
  changeRequest(({ terms }) => ({ terms: { ...createTerms(team, 'promote', 'shop'), app: terms.app } }));
const chain =
  (...changes: readonly Change[]): Change =>
  (operation) =>
    changes.reduce((changed, change) => change(changed), operation);

const warn = chain(
  changeFacts({ warnings: [fill(110), fill(100)] }),
  changeRequest(() => ({ readiness: { fails: [fill(80)], counts: { fail: 2 } } })),
);
const passLock = changeRequest(() => ({ lockOverride: { locks: [LOCK, LOCK], reason: fill(80) } }));
const lockLater = changeRequest(() => ({ locksSinceRequest: [LOCK] }));
const refuse = changeRound(({ facts, round }) => ({ facts: { ...facts, refusedInRound: round } }));
const recover: Change = (operation) => ({
  ...operation,
  home: { ...operation.home, lastObservation: { verdict: 'healthy', says: '', at: NOW } } as Operation['home'],
});
const adviseStay = changeFacts({ stay: 'home serves users' } as Partial<PlanFacts>);
const beginAsDrill = changeRequest(({ choices }) => ({
  choices: choices.map((one) => ({ ...one, plan: { ...one.plan, forced: false, drill: { isLive: true } } })),
}));
const arm = chain(
  changeApp({ armed: { veto_s: 300 } }),
  changeRequest(() => ({ requester: MUSTER_IDENTITY })),
);
const askAgain = (decision: 'approved' | 'expired', streams = requestedPromote()): Operation =>
  streams
    .op('approval-decided', { round: 1, decision, by: [], votes: { seq: 0, mac: '' } })
    .ask(fill(140))
    .operation();
const askToMoveBack = (): Operation =>
  requestedPromote({ verdict: 'healthy' })
    .approve()
    .done('scale-out', '', 'skipped')
    .pass(60)
    .start('preflight')
    .ask('users move')
    .op('approval-decided', { round: 2, decision: 'expired', by: [], votes: { seq: 0, mac: '' } })
    .ask(fill(140))
    .operation();

const ANY_REQUEST = [warn, chain(passLock, lockLater), refuse];
const FORCED = [...ANY_REQUEST, chain(recover, adviseStay)];
const FORCED_LOSS = [/Forced move/, /Data loss:\* at most/];
const FAILBACK = { kind: 'failback', from: 'us-west-2', to: 'us-east-1' } satisfies Partial<Plan>;

/** Each kind of request, what can come on top of it, and what it must show whatever comes. */
const REQUESTS: readonly (readonly [string, Operation, readonly Change[], readonly RegExp[]])[] = [
  ['a first request', requestedPromote().operation(), FORCED, FORCED_LOSS],
  ['a repeated request', askAgain('expired'), FORCED, FORCED_LOSS],
  ['a drill that became real', beginAsDrill(askAgain('approved')), FORCED, [...FORCED_LOSS, /This is REAL now/]],
  [
    'a fallback in a drill',
    chain(beginAsDrill, changePlan({}, { method: 'detach' }))(runningPromote().ask(fill(140)).operation()),
    FORCED,
    [...FORCED_LOSS, /This is REAL now/, /detaches the standby instead/],
  ],
  [
    'a grown loss',
    changeFacts({ expectedLoss_s: known(900) })(askAgain('approved')),
    FORCED,
    [/Forced move/, /at most 15 min/],
  ],
  [
    'an armed announcement',
    arm(requestedPromote().operation()),
    [warn, lockLater, recover],
    [/Press Decline/, /Data loss/],
  ],
  [
    'an armed move that is held',
    chain(
      arm,
      changeRound(() => ({ armedHold: { says: fill(80), at: NOW } })),
    )(requestedPromote().operation()),
    [warn, lockLater, recover, refuse],
    [...FORCED_LOSS, /does not move it by itself/],
  ],
  [
    'a drill with isolation',
    chain(
      changePlan({ drill: { isLive: true } }),
      changeApp({ drill: { isolate: { for_minutes: 10 } } }),
    )(requestedPromote({ verdict: 'healthy' }).operation()),
    ANY_REQUEST,
    [/Data loss/],
  ],
  [
    'a deletion',
    changePlan(FAILBACK, { rebuild: { stale: {}, deletion: { despiteClients: true } } })(
      askAgain('approved', requestedPromote({ verdict: 'healthy' })),
    ),
    ANY_REQUEST,
    [/DELETES the database shop-west.*since its last snapshot are lost/],
  ],
  [
    'a deletion with a final snapshot',
    changePlan(FAILBACK, { rebuild: { stale: {}, deletion: { disconnectsClients: true } } })(
      askAgain('approved', requestedPromote({ verdict: 'healthy' })),
    ),
    ANY_REQUEST,
    [/DELETES the database shop-west.*Only its final snapshot/],
  ],
  [
    'a failback’s repeated last request',
    changePlan(FAILBACK)(askToMoveBack()),
    ANY_REQUEST,
    [/may not be/, /Data loss/],
  ],
];

test.each(TEAMS.flatMap(([size, team]) => REQUESTS.map((request) => ({ size, team, name: request[0], request }))))(
  'the message for $name fits the screen with every optional line, for $size',
  ({ team, request: [, request, changes, kept] }) => {
    for (const operation of combine(askTeam(team)(request), changes)) {
      for (const message of [renderRootMessage(operation, team, NOW), renderApprovalReply(operation, team, NOW)]) {
        expect(listFaults(message)).toEqual([]);
        for (const pattern of kept) expect(renderMessage(toMessage(message))).toMatch(pattern);
      }
      expect(listDialogFaults(renderApprovalModal(operation, team, NOW, true))).toEqual([]);
    }
  },
);

test('a request counts the locks and warnings that do not fit, and its dialog shows them', () => {
  const operation = chain(beginAsDrill, changePlan({}, { method: 'detach' }), ...FORCED)(askAgain('approved'));
  expect(renderMessage(toMessage(renderRootMessage(operation, LARGE_TEAM, NOW)))).toContain('shows 7 more warnings');
  expect(JSON.stringify(renderApprovalModal(operation, LARGE_TEAM, NOW))).toMatch(
    /Requested anyway.*since the request.*would refuse.*proposes not to move.*Downtime/,
  );
});

const approveAs = (vote: { choice: string; identity: string }): Change =>
  changeRound(({ decision }) => ({
    decision: { ...decision, by: [vote.identity] },
    votes: [{ ...vote, reason: fill(100) }],
  }));
const APPROVALS = [
  chain(),
  approveAs({ choice: 'approve-alone', identity: 'ana' }),
  approveAs({ choice: 'armed', identity: MUSTER_IDENTITY }),
];
const observeUsers = (streams: OperationStreams, writer: string | null): OperationStreams =>
  streams
    .pass(5)
    .op('users-observed', { at: streams.now, canWrite: 'some', regions: ['us-east-1'], routedTo: [], writer });
const beforeNoReturn = (): OperationStreams => observeUsers(requestedPromote().approve(), null);
const leaveUsersBehind = (): OperationStreams =>
  observeUsers(runningPromote().done('switch-traffic', 'skipped', 'skipped'), 'us-west-2');
const detach: Change = (operation) => ({
  ...operation,
  plan: { ...operation.plan, database: { ...operation.plan.database, method: 'detach' } } as Plan,
});

const PAUSES: readonly (readonly [StepId, () => OperationStreams])[] = [
  ['preflight', beforeNoReturn],
  ['await-sync', beforeNoReturn],
  ['fence', beforeNoReturn],
  ['stop-writes', beforeNoReturn],
  ['own-capacity', beforeNoReturn],
  ['switch-traffic', () => observeUsers(runningPromote(), 'us-west-2')],
  ['verify', leaveUsersBehind],
  ['own-served', leaveUsersBehind],
];

test.each(TEAMS.flatMap(([size, team]) => PAUSES.map(([step, begin]) => ({ size, team, step, begin }))))(
  'the message for a paused $step fits the screen, for $size',
  ({ team, step, begin }) => {
    const details = [
      {},
      ...(step === 'verify' || step === 'scale-out' ? [{ isStalled: true as const }] : []),
      { commands: ['aws x'] },
      { endsWith: 'function' as const },
      ...(step.startsWith('own-') ? [{ isQuestion: true as const }] : []),
    ];
    for (const more of details) {
      const pause = { step, why: fill(200), deadline: LATER, nonce: NONCE, ...more };
      const paused = begin().start(step).op('step-paused', pause).operation();
      for (const operation of APPROVALS.flatMap((approve) =>
        combine(chain(askTeam(team), approve)(paused), [detach]),
      )) {
        const message = renderRootMessage(operation, team, NOW);
        expect(listFaults(message)).toEqual([]);
        if (team === LARGE_TEAM) expect(message.text.match(/<@/g)).toHaveLength(8);
        const text = renderMessage(toMessage(message));
        expect(text).toMatch(/\*(Retry|Confirm)\* |Each button shows its effect/);
        if (text.includes('[Skip')) expect(text).toMatch(/\*Skip\* |Each button shows its effect/);
        if (begin === leaveUsersBehind) expect(text).toContain('Move users to us-west-2 by hand');
        if (begin === beforeNoReturn && operation.rounds[0]?.decision?.by.length === 1)
          expect(text).toMatch(/approved this (ALONE|by itself)/);
        for (const state of operation.steps.values())
          expect(listDialogFaults(renderPauseDecisionModal(operation, state, 'skip', NOW))).toEqual([]);
      }
    }
  },
);

test('locks are listed below the first field of a plan’s dialog if they would hide it', () => {
  const dialog = renderPlanModal(new OperationStreams().draft().operation(), TEAM_CONFIG, NOW, '', [LOCK, LOCK, LOCK]);
  expect(listDialogFaults(dialog)).toEqual([]);
  expect(JSON.stringify(dialog).match(/Locked by/g)).toHaveLength(3);
});

test.each(TEAMS)('a group’s approval request fits the screen, for %s', (_, team) => {
  const members = ['checkout', 'invoices', 'shipping', 'accounts'].map((name) => {
    const application = `${name}-service-production`;
    const operation = chain(askTeam(team), warn, changePlan({ application }))(requestedPromote().operation());
    return { ...operation, id: application, application };
  });
  const group = {
    id: 'promote-all',
    name: 'all',
    members: members.map(({ id, application }, index) => ({ application, wave: index + 1, operation: id })),
    leftOut: [],
  };
  const inGroup = changeRequest(() => ({ group }));
  const message = renderGroupMessage({ group, members: members.map(inGroup), config: team, now: NOW });
  expect(listFaults(message)).toEqual([]);
  expect(renderMessage(toMessage(message))).toMatch(/REAL.*by force.*Worst loss.*Approve/s);
});

const WAVE_NAMES = Array.from({ length: 30 }, (_, nth) => `application-with-a-long-name-${nth}`);
const DOUBT = { facts: { isHomeInDoubt: true, warnings: [fill(110), fill(100)] } } as const;
const askToMove = (wave: WaveWorld, names: readonly string[], change = {}): WaveWorld =>
  names.reduce((asked, name) => asked.prepare(name).askToMove(name, change), wave);

const WAVE_REQUESTS: readonly (readonly [string, (wave: WaveWorld) => WaveWorld, RegExp])[] = [
  ['stage 1', (wave) => wave, /Stage 1 of 2.*30 applications/s],
  ['stage 2', (wave) => askToMove(wave, WAVE_NAMES), /Stage 2 of 2.*30 applications.*Worst loss/s],
  ['a home in doubt', (wave) => askToMove(wave, WAVE_NAMES, DOUBT), /may not be ready.*30 with warnings.*Worst loss/s],
  ['both stages', (wave) => askToMove(wave, WAVE_NAMES.slice(15)), /Stage 2 of 2.*Worst loss.*Approve stage 1/s],
];

test.each(TEAMS.flatMap(([size, team]) => WAVE_REQUESTS.map(([name, ask, kept]) => ({ size, team, name, ask, kept }))))(
  'the message of a wave of 30 about $name fits the screen and Slack’s limits, for $size',
  ({ team, ask, kept }) => {
    const approvers = (nth: number) => (team === LARGE_TEAM ? {} : { approvers: ['ana', nth % 2 ? 'bo' : 'chen'] });
    const apps = Object.fromEntries(WAVE_NAMES.map((name, nth) => [name, approvers(nth)]));
    const { view } = ask(new WaveWorld(apps, team).request());
    const leftOut = [{ application: 'desk', wave: 1, why: fill(300) }];
    const group = { ...view.group, name: 'group-with-a-very-long-name-too', leftOut };

    const message = renderGroupMessage({ ...view, group });
    expect([...listFaults(message), ...complaintsOfBlocks(message.blocks, 'message', 'blocks')]).toEqual([]);
    expect(renderMessage(toMessage(message))).toMatch(kept);

    const binding = { hash: fill(64), nonce: NONCE, rounds: view.members.map(() => 2) };
    for (const dialog of [
      renderGroupModal({ group, members: view.members, locksByMember: [], fingerprint: NONCE }, team, ''),
      renderGroupConfirmation({ ...view, group }, 'approve', binding, []),
    ])
      expect([...listDialogFaults(dialog), ...complaintsOfView(dialog, 'modal')]).toEqual([]);
  },
);
