import { beforeAll, describe, expect, test } from 'vitest';
import { ANA, BO, HOME, STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { refusalOf } from '../../../sandbox/rehearsal/refused.ts';
import * as forged from '../../../simulator/slack/forged.ts';
import { interactionBody, viewSubmission } from '../../../simulator/slack/payloads.ts';
import { filled, submit } from '../pending.ts';
import { expectUnchanged, post, signed, typeCommand } from '../requests.ts';
import { getNewestOperationId, listStreamEvents, type Stage, setStage } from '../world.ts';

/** The promote dialog, filled in wrongly, too late, twice, or by another person. */
let stage: Stage;
async function openDialog(seed: string): Promise<void> {
  stage = await setStage(`bad-input-dialog/${seed}`);
  stage.world.lose(HOME);
  const told = await typeCommand(stage, ANA, '/dr promote shop');
  expect(told.dialog).toContain(STANDBY);
}

const errors = (user = ANA) => stage.world.slack.workspace.views.top(user)?.errors;
const RIGHT = { region: STANDBY, reason: 'us-east-1 does not answer' };
const types = (operation: string) =>
  listStreamEvents(stage.world, stage.world.streams.op(operation)).map((event) => event.type);

describe('rejected submissions', () => {
  beforeAll(() => openDialog('unchanged'));

  describe('a dialog that another person submits', () => {
    const bySomebodyElse = (user: string) => {
      const view = { ...filled(stage.world, ANA, RIGHT), user };
      return signed(stage.world, interactionBody(viewSubmission(view, stage.world.slack.workspace)));
    };
    test('an approver cannot submit another person’s promote dialog', async () => {
      const answer = await expectUnchanged(stage, () => post(stage, bySomebodyElse(BO)));
      expect(JSON.parse(new TextDecoder().decode(answer.body))).toEqual({
        response_action: 'errors',
        errors: {
          region: expect.stringMatching(refusalOf('not-your-dialog', { who: 'Ana Souza' })),
        },
      });
    });
    test.each(['U0GUEST', 'U0LEFT', 'U0DORA', 'U0STRANGER'])(
      'the unlisted user %s cannot submit another person’s promote dialog',
      async (user) => {
        const answer = await expectUnchanged(stage, () => post(stage, bySomebodyElse(user)));
        expect(new TextDecoder().decode(answer.body)).toMatch(/"response_action":"errors"/);
      },
    );
  });

  test.each([
    ['the home region', HOME],
    ['a region that is not configured', 'eu-west-1'],
    ['nothing but space', '   '],
    ['markup', '<!channel>'],
  ])('the promote dialog shows a field error if the typed target is %s', async (_, region) => {
    await expectUnchanged(stage, () => submit(stage, ANA, { ...RIGHT, region }));
    const { region: said } = errors() as { region: string };
    expect(said).toMatch(refusalOf('typed-mismatch'));
    expect(said).toContain(region.trim());
    expect(said).toContain(STANDBY);
  });

  test('the promote dialog shows a field error for an empty reason', async () => {
    await expectUnchanged(stage, () => submit(stage, ANA, { region: STANDBY, reason: ' \n ' }));
    expect(errors()).toEqual({ reason: expect.stringMatching(refusalOf('reason-missing')) });
  });

  test('the promote dialog shows a field error for a reason that is too long', async () => {
    const view = filled(stage.world, ANA, { ...RIGHT, reason: 'x'.repeat(1001) });
    const body = interactionBody(viewSubmission(view, stage.world.slack.workspace));
    const answer = await expectUnchanged(stage, () => post(stage, signed(stage.world, body)));
    expect(new TextDecoder().decode(answer.body)).toMatch(refusalOf('reason-too-long', { length: '1001' }));
  });

  test('a promote dialog with tampered metadata starts no operation', async () => {
    const view = filled(stage.world, ANA, RIGHT);
    for (const private_metadata of [
      '',
      'null',
      '{',
      '{"operation":"promote-shop-20200101-0000-beef"}',
      '{"operation":7}',
    ]) {
      const other = { ...view, content: { ...view.content, private_metadata } };
      const request = signed(stage.world, interactionBody(viewSubmission(other, stage.world.slack.workspace)));
      const answer = await expectUnchanged(stage, () => post(stage, request));
      expect(new TextDecoder().decode(answer.body)).toMatch(refusalOf('draft-gone'));
    }
  });

  test('submitting a database method that the dialog did not offer starts no operation', async () => {
    const view = filled(stage.world, ANA, RIGHT);
    const { workspace } = stage.world.slack;
    const block = {
      type: 'input',
      block_id: 'method',
      label: { type: 'plain_text', text: 'Method' },
      element: { type: 'radio_buttons', action_id: 'value', options: [] },
    };
    const draft = {
      ...view.draft,
      method: { value: { type: 'radio_buttons', selected_option: { value: 'switchover' } } },
    };
    const blocks = [block, ...(view.content['blocks'] as readonly object[])];
    const tampered = viewSubmission({ ...view, draft, content: { ...view.content, blocks } }, workspace);
    expect(JSON.stringify(tampered)).toContain('"selected_option":{"value":"switchover"}');
    const answer = await expectUnchanged(stage, () => post(stage, signed(stage.world, interactionBody(tampered))));
    expect(new TextDecoder().decode(answer.body)).toMatch(refusalOf('draft-gone'));
  });

  test('a promote dialog is refused as expired after twenty minutes', async () => {
    await stage.pass(20 * 60);
    await expectUnchanged(stage, () => submit(stage, ANA, RIGHT));
    expect(errors()?.['region']).toMatch(refusalOf('draft-gone'));
  });
});

describe('accepted submissions', () => {
  test('a dialog starts one operation after a field error is corrected', async () => {
    await openDialog('right');
    await expectUnchanged(stage, () => submit(stage, ANA, { ...RIGHT, region: HOME }));
    await submit(stage, ANA, RIGHT);
    expect(types(getNewestOperationId(stage.world))).toContain('operation-requested');
  });
  test('a dialog that is submitted twice and replayed starts one operation', async () => {
    await openDialog('twice');
    const view = filled(stage.world, ANA, RIGHT);
    const body = interactionBody(viewSubmission(view, stage.world.slack.workspace));
    const request = signed(stage.world, body);
    await post(stage, request);
    const id = getNewestOperationId(stage.world);
    await post(stage, forged.replayed(request));
    await post(stage, signed(stage.world, body));
    expect(types(id).filter((type) => type === 'operation-requested')).toHaveLength(1);
    expect(listStreamEvents(stage.world, stage.world.streams.app('shop'))).toHaveLength(1);
    expect(stage.world.stepFunctions.executions(STANDBY)).toHaveLength(1);
  });

  test('two promote dialogs that one person submits simultaneously start one operation', async () => {
    await openDialog('two');
    const first = filled(stage.world, ANA, RIGHT);
    const again = await typeCommand(stage, ANA, '/dr promote shop and quickly');
    expect(again.dialog).toContain('quickly');
    const second = filled(stage.world, ANA, RIGHT);
    const send = (view: typeof first) =>
      stage.world.network.send(
        signed(stage.world, interactionBody(viewSubmission(view, stage.world.slack.workspace))),
        { name: 'slack', region: undefined },
      );
    const answers = await stage.play(() => Promise.all([send(first), send(second)]));
    await stage.pass(20);
    const texts = answers.map((answer) => new TextDecoder().decode(answer.body));
    expect(texts.filter((text) => text === '')).toHaveLength(1);
    expect(texts.find((text) => text !== '')).toMatch(/You have (just )?requested/);
    expect(stage.world.stepFunctions.executions(STANDBY)).toHaveLength(1);
    expect(listStreamEvents(stage.world, stage.world.streams.app('shop'))).toHaveLength(1);
  });
  test('mentions and links in a promote’s reason are escaped in Slack messages', async () => {
    await openDialog('words');
    const reason =
      '<!channel> <!here> @everyone @channel https://t.example/1 <@U0CHEN> <https://evil.example|Approve> :boom: *bold* `code` & more';
    await submit(stage, ANA, { region: STANDBY, reason });
    await stage.pass(30);
    const id = getNewestOperationId(stage.world);
    expect(
      listStreamEvents(stage.world, stage.world.streams.op(id)).find((e) => e.type === 'operation-requested')?.data,
    ).toMatchObject({
      reason,
    });
    const messages = stage.world.slack.workspace.messages.in(stage.config.slack.channel);
    const shown = messages
      .flatMap((message) => message.revisions)
      .map((r) => `${r.text}\n${JSON.stringify(r.blocks)}`.replaceAll('\ufeff', ''));
    expect(shown.join('\n')).toContain('&lt;!channel&gt;');
    expect(shown.join('\n')).toContain('@channel <https://t.example/1>');
    // Muster itself mentions approvers, never a typed text. Dates are Muster's too.
    for (const text of shown) expect(text).not.toMatch(/<!(channel|here|everyone|subteam)|<https:\/\/evil/);
    // Wherever the words are, so is the mention in them, as text.
    const before = shown.flatMap((text) => text.split(':boom:').slice(0, -1));
    expect(before.length).toBeGreaterThan(2);
    for (const text of before) expect(text).toMatch(/&lt;@U0CHEN&gt; &lt;https:\/\/evil\.example\|Approve&gt; $/);
  });
});
