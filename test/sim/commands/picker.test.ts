import { beforeAll, beforeEach, expect, test } from 'vitest';
import { ANA, pickApplication } from '../../../sandbox/rehearsal/actions.ts';
import { atTerminal } from '../../../sandbox/rehearsal/scenarios/without-slack.ts';
import { hasField, isLoaded, refusalIn } from '../../../sandbox/rehearsal/seen.ts';
import { getNewestOperationId, START_MS, type Stage, setStage } from '../world.ts';

let stage: Stage;
beforeAll(async () => {
  stage = await setStage('picker', undefined, [], { start_ms: START_MS, isWatched: true });
}, 120_000);
beforeEach(() => stage.world.slack.workspace.views.clear(ANA));

/** Returns the dialog that follows the command, or that follows the picker if an application is picked. */
const open = (line: string, application?: string) =>
  stage.play(async () => {
    const ana = stage.world.person(ANA);
    await ana.type(line);
    if (application !== undefined) await pickApplication(ana, application);
    return ana.waitForModal(isLoaded, { timeout_s: 60 });
  });
const drafted = () => stage.world.operation(getNewestOperationId(stage.world));

test.each(['promote', 'failback', 'drill'])(
  '/dr %s without an application opens a picker with nothing preselected',
  async (name) => {
    const view = await open(`/dr ${name}`);
    expect(view.content).toMatchObject({
      submit: { text: 'Continue' },
      blocks: [{}, { element: { options: [{ value: 'shop' }, { value: 'blog' }] } }],
    });
    expect(JSON.stringify(view.content)).not.toMatch(/initial_option|down/i);
    expect(stage.world.operationIds()).toEqual([]);
    expect(await stage.play(() => stage.world.person(ANA).submit())).toMatchObject({ kind: 'errors' });
  },
);

test('picking an application shows its plan without starting the operation', async () => {
  expect(hasField('region')(await open('/dr Promote', 'blog'))).toBe(true);
  expect(drafted()).toMatchObject({
    plan: { kind: 'promote', application: 'blog' },
    request: { requester: 'ana', requestedAt: undefined },
  });
});

test('`/dr drill live` keeps `live` and the typed reason after an application is picked', async () => {
  expect((await open('/dr drill live')).content['title']).toMatchObject({ text: 'Drill' });
  stage.world.slack.workspace.views.clear(ANA);
  const view = await open('/dr drill live for the audit', 'shop');
  expect(JSON.stringify(view.content)).toMatch(/LIVE DRILL promote.*"initial_value":"for the audit"/);
});

test('the picker shows the refusal if the command does not apply to the picked application', async () => {
  expect(refusalIn(await open('/dr unfence', 'shop'))).toBe('not-fenced');
});

test('the application picker is not offered on the command line or to unlisted people', async () => {
  const typed = await stage.play(() => atTerminal(stage.world, 'ana').type('promote'));
  expect([typed.status > 0, typed.err]).toEqual([true, expect.stringContaining('needs the name of an application')]);
  const stranger = stage.world.person('U0BEN');
  await stage.play(async () => {
    await stranger.type('/dr promote');
    await stranger.waitForMessage(({ text }) => text.includes('does not list you'), { timeout_s: 30 });
  });
});

test('the picker lists an application that is down first', async () => {
  stage.world.lose('us-east-2');
  await stage.pass(240);
  const { content } = await open('/dr promote');
  expect(content).toMatchObject({
    blocks: [{}, { element: { options: [{ value: 'blog', text: { text: 'blog (down)' } }, { value: 'shop' }] } }],
  });
  expect(JSON.stringify(content)).not.toContain('initial_option');
});
