import { describe, expect, test } from 'vitest';
import type { NewEvent } from '../../../core/events/events.ts';
import { OPEN_WAVE_ACTION } from '../../../core/groups/failback-list.ts';
import { formatMemberLines } from '../../../core/groups/lines.ts';
import { loadGroupDraft } from '../../../lambdas/groups/draft.ts';
import { listGroupFailbacks } from '../../../lambdas/groups/failback.ts';
import { claimGroupOrFindRival } from '../../../lambdas/groups/other-requests.ts';
import { getShop, HOME, STANDBY } from '../../core/fixture.ts';
import { set } from '../../core/locks.ts';
import { endedPromote } from '../../core/messages-world.ts';
import { OWN_PLANS, type PlanChange, prepareWave, toId, WAVE_ID, WaveWorld } from '../wave-world.ts';

const PROMOTE_EVENTS = endedPromote({ verdict: 'healthy' }).events();

const usePartner = (name: string): PlanChange => ({
  facts: { leftBehind: [{ part: 'application', name, isOwner: true }] },
});
const lock = (wave: WaveWorld, name: string): unknown => wave.ledger.put(wave.ledger.lock(name), set('bo', 'an audit'));

/** Records a promote of these applications that has succeeded. */
function leaveHome(wave: WaveWorld, names = wave.names): WaveWorld {
  const { ledger } = wave;
  for (const name of names) {
    const id = `promote-${name}-20261120-2314-0001`;
    ledger.put(ledger.app(name), { type: 'operation-started', by: 'ana', data: { operation: id, by: 'ana' } });
    for (const { type, by, data } of PROMOTE_EVENTS) {
      const own = JSON.parse(JSON.stringify(data).replaceAll('"application":"shop"', `"application":"${name}"`));
      ledger.put(ledger.op(id), { type, by, data: own } as NewEvent);
    }
  }
  return wave;
}

describe('the command failback GROUP', () => {
  /** Returns the first dialog that Slack is given, or the terminal's result. */
  async function run(
    wave: WaveWorld,
    { buttonId = undefined as string | undefined, isTerminal = false, reason = '' } = {},
  ) {
    const shown: string[] = [];
    const show = (content: object) => shown.push(JSON.stringify(content));
    // A dialog that does not open ends the command before it plans.
    const updateView = async (_: string, view: { callback_id: string }) => ({
      ok: show(view) > 1 || view.callback_id === 'group-failback',
    });
    const context = { ...wave.context, slack: { updateView }, ...(isTerminal && { terminal: { setResult: show } }) };
    const request = {
      buttonId,
      viewId: 'V1',
      person: { id: 'ana' },
      payload: { triggerId: '1', user: 'U0ANA' },
      inbound: { signed: { timestamp: Date.now() / 1000 } },
    };
    await listGroupFailbacks(context as never, { application: 'all', reason } as never, request as never);
    return shown[0];
  }

  test('only the button opens the wave’s dialog', async () => {
    const wave = leaveHome(new WaveWorld());
    expect(await run(wave, { buttonId: OPEN_WAVE_ACTION })).toContain('Move wave 1 of the group all home?');
    for (const typed of [{}, { reason: OPEN_WAVE_ACTION }, { buttonId: 'modal:open-failback' }])
      expect(await run(wave, typed)).toMatch(
        /Failback of a group.*shop, blog, wiki can share one request.*Fail back wave 1/,
      );
  });

  test('a terminal gets the list and its data, even if its request names the button', async () => {
    const result = await run(leaveHome(new WaveWorld({ shop: {}, blog: {} })), {
      isTerminal: true,
      buttonId: OPEN_WAVE_ACTION,
    });
    const entry = { wave: 1, state: 'away', move: 'failback', says: `is in ${STANDBY}.` };
    expect(JSON.parse(result ?? '')).toEqual({
      data: { group: 'all', applications: ['shop', 'blog'].map((application) => ({ application, ...entry })) },
      text: expect.stringMatching(/Each has its own plan and approvals.*\/dr failback shop.*\/dr failback blog/s),
    });
  });

  test('the button of a list that is out of date shows the present list', async () => {
    const wave = leaveHome(new WaveWorld(), ['shop']);
    expect(await run(wave, { buttonId: OPEN_WAVE_ACTION })).toMatch(/^(?!.*Fail back wave).*Move 1 of 3 applications/);
  });
});

describe('the members of a wave’s request', () => {
  async function load(wave: WaveWorld) {
    const draft = await loadGroupDraft(wave.context, WAVE_ID, 'all');
    if (!draft.ok) return draft.failure;
    return {
      members: draft.value.members.map(({ application }) => application),
      leftOut: formatMemberLines(draft.value.group, []),
    };
  }

  const refuse = (code: string, why: string) => (wave: WaveWorld) =>
    wave.put('wiki', 'operation-refused', { application: 'wiki', requester: 'ana', code, why });
  const draft = (change: PlanChange) => (wave: WaveWorld) => wave.draft('wiki', change);
  const users = { at: '', canWrite: 'some', regions: [STANDBY], routedTo: [STANDBY], writer: STANDBY } as const;

  const REASONS: readonly (readonly [string, (wave: WaveWorld) => unknown, RegExp])[] = [
    ['needs a rebuild', draft(OWN_PLANS['a rebuild']), /must be created again.*failback wiki/],
    ['needs a keep', draft(OWN_PLANS['a keep']), /may lose data.*failback wiki/],
    ['does not serve all users', draft({ facts: { users } }), /Not all of its users are served.*failback wiki/],
    ['has another home', draft({ plan: { to: 'eu-west-1' } }), /Its home is eu-west-1.*failback wiki/],
    ['is locked', (wave) => lock(wave.draft('wiki'), 'wiki'), /It is locked.*failback wiki/],
    ['is busy', refuse('already-running', 'A drill of wiki runs.'), /A drill of wiki runs/],
  ];

  test.each(REASONS)('a member that %s is left out with its reason, and so is its partner', async (_, plan, why) => {
    const wave = leaveHome(new WaveWorld({ shop: {}, blog: {}, wiki: {}, desk: {} }));
    plan(wave.draft('shop').draft('blog').draft('desk', usePartner('wiki')));
    expect(await load(wave)).toEqual({
      members: ['shop', 'blog'],
      leftOut: [
        expect.stringMatching(new RegExp(`wiki is left out.*${why.source}`)),
        expect.stringMatching(/desk is left out.*shares a database with wiki, which is left out/),
      ],
    });
  });

  test('a member whose mode forbids a move is left out with that reason', async () => {
    const wave = new WaveWorld({ shop: {}, wiki: { mode: 'drill' } }).draft('shop');
    expect(await load(wave)).toEqual({
      members: ['shop'],
      leftOut: [expect.stringMatching(/wiki is left out.*drill/)],
    });
  });

  test('a partner that muster.yaml shows holds a member although readiness has not seen it', async () => {
    const { traffic } = getShop();
    const elsewhere = { traffic: { ...traffic, home: { ...traffic.home, target: 'blog.example.com' } } };
    const wave = leaveHome(new WaveWorld({ shop: {}, blog: elsewhere as never, wiki: { services: [] } }));
    wave.draft('shop').draft('blog').draft('wiki', OWN_PLANS['a rebuild']);
    expect(await load(wave)).toMatchObject({ members: ['blog'] });
  });

  test('a partner that is home holds no member, and one that is only on its way does', async () => {
    const planWave = (wave: WaveWorld) => load(wave.draft('shop').draft('blog', usePartner('wiki')));
    const atHome = leaveHome(new WaveWorld(), ['shop', 'blog']);
    expect(await planWave(refuse('already-home', `wiki is in ${HOME}.`)(atHome))).toMatchObject({
      members: ['shop', 'blog'],
    });

    const onItsWay = leaveHome(new WaveWorld());
    const { ledger } = onItsWay;
    const own = prepareWave({ wiki: {} }).ledger.streams.get(ledger.op(toId('wiki'))) ?? [];
    const data = { operation: 'failback-wiki-20261120-2314-0002', by: 'bo' };
    ledger.put(ledger.app('wiki'), { type: 'operation-started', by: 'bo', data });
    for (const { event } of own) ledger.put(ledger.op(data.operation), event);
    expect(await planWave(onItsWay)).toMatchObject({ members: ['shop'] });
  });

  test('if no member is left, the refusal leads to their own failbacks', async () => {
    const wave = new WaveWorld({ wiki: {} }).draft('wiki', OWN_PLANS['a rebuild']);
    expect(await load(wave)).toMatchObject({ next: '`/dr failback all` lists their own failbacks.' });
  });
});

test('of two requests at the same moment, the slower finds the faster before that has recorded its wave', async () => {
  const wave = new WaveWorld({ shop: {}, blog: {} }).draft('shop').draft('blog');
  const { group, ledger, members } = wave;
  const toRivalId = (name: string): string => `failback-${name}-20261120-2314-0002`;
  for (const name of wave.names)
    for (const { event } of await ledger.read(ledger.op(toId(name)))) ledger.put(ledger.op(toRivalId(name)), event);
  const data = { operation: toRivalId('shop'), by: 'bo' };
  ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'bo', data });

  const config = { ...wave.config, groups: { all: [['shop', 'blog'], ['wiki']] } };
  const rival = await claimGroupOrFindRival({ ...wave.context, config }, { group, members } as never, members);
  expect(rival?.id).toBe(data.operation);
  expect(await ledger.read(ledger.app('blog'))).toEqual([]);
});
