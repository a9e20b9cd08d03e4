import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { FindingAction } from '../../../../core/report/findings/findings-message.ts';
import { findFindingsMessage, foldFindings } from '../../../../core/report/findings/fold.ts';
import { openFindingModal, submitFinding } from '../../../../lambdas/report/findings/modals.ts';
import type { RequestContext } from '../../../../lambdas/slack/context.ts';
import type { SubmissionPayload } from '../../../../lambdas/slack/slack-payloads.ts';
import { refusalOf } from '../../../../sandbox/rehearsal/refused.ts';
import { endedPromote, OPERATION_ID, TEAM_CONFIG } from '../../../core/messages-world.ts';
import { createMemoryLedger, ENVIRONMENT } from '../../memory-ledger.ts';
import { NotifyWorld } from '../../notify-world.ts';

const DRILL = 'drill#us-west-2#shop';
const NOW_MS = Date.parse('2026-12-18T10:00:00Z');
const FINDING = `${OPERATION_ID}-1`;
const opened = {
  type: 'finding-opened',
  by: 'muster',
  data: { finding: FINDING, operation: OPERATION_ID, what: 'the alarm came late' },
} as const;

function setUp() {
  const streams = endedPromote();
  streams.append(DRILL, opened);
  const ledger = createMemoryLedger({ now: () => new Date(NOW_MS).toISOString(), streams: new Map(streams.records) });
  const usersInfo = vi.fn(async (userId: string) => ({
    ok: true,
    value: { userId, teamIds: ['T0HARBOUR'], isDeactivated: false, isBot: false, isGuest: false },
  }));
  const context = {
    config: TEAM_CONFIG,
    environment: ENVIRONMENT,
    ledger,
    slack: { readAccount: usersInfo },
  } as unknown as RequestContext;
  const press = (action: FindingAction, user = 'U0DORA', ids: object = { finding: FINDING }) =>
    openFindingModal(context, action, { user, ids: { operation: OPERATION_ID, ...ids } }, NOW_MS).then((view) =>
      JSON.stringify(view),
    );
  const submit = (
    action: FindingAction,
    values: Readonly<Record<string, string>>,
    more: Partial<SubmissionPayload> = {},
  ) =>
    submitFinding(
      context,
      action,
      {
        user: 'U0DORA',
        viewId: 'V0ONE',
        ids: { operation: OPERATION_ID, finding: FINDING },
        values,
        ...more,
      } as SubmissionPayload,
      NOW_MS,
    );
  const events = () => (ledger.streams.get(DRILL) ?? []).map(({ event }) => event);
  return { press, submit, events, findings: () => foldFindings(events()) };
}

describe('the buttons of a finding', () => {
  test('only people listed in muster.yaml can use a finding’s buttons', async () => {
    const { press, submit, events } = setUp();
    expect(await press('assign')).toMatch(/"owner".*2027-01-01/);
    expect(await press('assign', 'U0STRANGER')).toMatch(refusalOf('not-listed'));
    const refused = await submit('close', { reason: 'never mind' }, { user: 'U0STRANGER' });
    expect(refused).toMatchObject({ response_action: 'update' });
    expect(events()).toHaveLength(1);
  });

  test('submitting a finding’s dialog twice records the change once', async () => {
    const { submit, events, findings } = setUp();
    for (const _ of [1, 2]) {
      expect(
        await submit('add', { reason: 'no runbook' }, { viewId: 'V0ADD', ids: { operation: OPERATION_ID } }),
      ).toBeNull();
      expect(await submit('assign', { owner: 'bo', due: '2026-12-24' }, { viewId: 'V0TWO' })).toBeNull();
      expect(await submit('close', { reason: 'it rings earlier' }, { viewId: 'V0END' })).toBeNull();
    }
    expect(events()).toHaveLength(4);
    expect(findings()).toEqual([
      expect.objectContaining({ owner: 'bo', due: '2026-12-24', closed: expect.objectContaining({ by: 'dora' }) }),
      expect.objectContaining({ id: `${OPERATION_ID}-v0add`, what: 'no runbook', closed: null }),
    ]);
  });

  test('acting on a closed finding is refused with its resolution', async () => {
    const { press, submit, events } = setUp();
    await submit('close', { reason: 'it rings earlier' });
    expect(await press('assign')).toMatch(refusalOf('finding-closed', { how: 'it rings earlier' }));
    const late = await submit('assign', { owner: 'bo', due: '2026-12-24' }, { viewId: 'V0LATE' });
    expect(JSON.stringify(late)).toMatch(refusalOf('finding-closed', { how: 'it rings earlier' }));
    expect(events()).toHaveLength(2);
  });

  test.each([
    ['a finding that never was', { finding: `${OPERATION_ID}-9` }],
    ['no finding', {}],
    ['a finding of another operation', { operation: 'promote-shop-20200101-0000-beef', finding: FINDING }],
  ])('a Close button that refers to %s changes nothing', async (_, ids) => {
    const { press, submit, events } = setUp();
    expect(await press('close', 'U0DORA', ids)).toMatch(refusalOf('button-unknown'));
    const answer = await submit('close', { reason: 'x' }, { ids: { operation: OPERATION_ID, ...ids } });
    expect(JSON.stringify(answer)).toMatch(refusalOf('button-unknown'));
    expect(events()).toHaveLength(1);
  });

  test.each<[FindingAction, Readonly<Record<string, string>>, string]>([
    ['assign', { owner: 'bo', due: '2026-12-17' }, 'due'],
    ['assign', { owner: 'bo', due: '' }, 'due'],
    ['assign', { owner: 'toString', due: '2026-12-24' }, 'owner'],
    ['close', { reason: '  ' }, 'reason'],
  ])('the %s dialog shows a validation error for %o', async (action, values, block) => {
    const { submit, events } = setUp();
    expect(await submit(action, values)).toEqual({
      response_action: 'errors',
      errors: { [block]: expect.any(String) },
    });
    expect(events()).toHaveLength(1);
  });
});

describe('the message with the findings', () => {
  let world: NotifyWorld;
  beforeEach(() => {
    world = new NotifyWorld(endedPromote());
    world.streams.append(DRILL, opened);
  });
  afterEach(() => {
    vi.unstubAllGlobals();
  });
  const say = (type: 'finding-closed' | 'finding-opened', finding = FINDING): void => {
    const data = { finding, operation: OPERATION_ID, what: 'no runbook', how: 'it rings earlier' };
    world.streams.append(DRILL, { type, by: 'bo', data });
  };
  /** The ledger says which message of the thread has the findings. */
  const shown = () => {
    const ts = findFindingsMessage(world.streams.events(DRILL), OPERATION_ID)?.ts;
    return world.replies().filter((message) => message.ts === ts);
  };
  /** The number of findings that can be closed, in each message. */
  const open = () => shown().map(({ blocks }) => JSON.stringify(blocks).split('modal:finding-close').length - 1);

  test('the findings message is posted once and updated when a finding changes', async () => {
    await world.redrawFindings();
    expect(shown()).toEqual([]);
    await world.draw();
    await world.draw(new Map());
    expect(open()).toEqual([1]);
    say('finding-closed');
    await world.redrawFindings();
    expect(open()).toEqual([0]);
    const before = world.calls('chat.update').length;
    await world.redrawFindings();
    expect(world.calls('chat.update')).toHaveLength(before);
  });

  test('the findings message is not posted until the first finding is added', async () => {
    world = new NotifyWorld(endedPromote());
    await world.draw();
    expect(shown()).toEqual([]);
    say('finding-opened');
    await world.redrawFindings();
    expect(open()).toEqual([1]);
  });

  test('the findings message is updated on a retry after a Slack outage', async () => {
    await world.draw();
    say('finding-closed');
    const now_ms = world.clock.now_ms();
    world.simulated.faults.down(now_ms, now_ms + 60_000, '503');
    await expect(world.redrawFindings()).rejects.toThrow(/findings/);
    await world.during(world.clock.sleep(60_000));
    await world.redrawFindings();
    expect(open()).toEqual([0]);
  });

  test('the findings message is corrected after a stale update overwrites it', async () => {
    await world.draw();
    say('finding-opened', `${OPERATION_ID}-2`);
    let reads = 0;
    // Another environment draws while this one does: what this one has read is old by then.
    world.meanwhile = (stream) => {
      if (stream === DRILL && reads++ === 0) world.clock.after(1, () => say('finding-closed'));
    };
    await world.redrawFindings();
    expect(open()).toEqual([1]);
  });

  test('a deleted findings message is posted again', async () => {
    await world.draw();
    const [first] = shown();
    if (first === undefined) throw new Error('it was not posted');
    world.simulated.workspace.messages.remove(first, 'U0BO');
    say('finding-closed');
    await world.redrawFindings();
    expect(open()).toEqual([0]);
  });
});
