import { expect, test } from 'vitest';
import { sendForm } from '../../../client/connection.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { CHOOSE_METHOD } from '../../../core/slack/inbound.ts';
import { formatPlanLines } from '../../../core/slack/messages/plan-lines.ts';
import { getStepTitle } from '../../../core/wording/text.ts';
import { encodeCommandForm, encodeSubmissionForm } from '../../../lambdas/slack/encode-requests.ts';
import { ANA } from '../../../sandbox/rehearsal/actions.ts';
import { isChecking } from '../../../sandbox/rehearsal/seen.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { fieldsOf } from '../../../simulator/slack/inputs.ts';
import { objectsOf } from '../../../simulator/slack/json.ts';
import { type Stage, setStage } from '../world.ts';

/** What a reader takes from a text: its figures of loss and downtime, and the AWS calls of its steps. */
function summarize(text: string) {
  const plain = text.replaceAll(/[*`]/g, '');
  const listAll = (pattern: RegExp): string[] => [...new Set(plain.match(pattern))];
  return {
    losses: listAll(/(?<=Data loss: )(none|at most|unknown)/g),
    steps: listAll(/^\d+\. [^,\n]+/gm),
    calls: listAll(/rds:\w+GlobalCluster/g),
  };
}

function getRequested({ world }: Stage): Operation {
  const operations = world.operationIds().flatMap((id) => world.operation(id) ?? []);
  return operations.findLast(({ request }) => request.requestedAt !== undefined) ?? expect.unreachable();
}

type Method = [number: number, method: string, loss: string, call: string];
const METHODS: Method[] = [
  [1, 'switchover', 'none', 'rds:SwitchoverGlobalCluster'],
  [2, 'failover', 'at most', 'rds:FailoverGlobalCluster'],
];

function expectRequestAsShown(stage: Stage, shown: string, [, method, loss, call]: Method): void {
  const requested = getRequested(stage);
  expect(requested.request.choices.map(({ plan }) => plan.database.method)).toEqual(METHODS.map((row) => row[1]));
  expect(requested.plan.database.method).toBe(method);
  expect(summarize(shown)).toEqual(summarize(formatPlanLines(requested).join('\n')));
  expect(summarize(shown)).toMatchObject({ losses: [loss], calls: [call] });
  expect(shown).toContain(getStepTitle('promote-database'));
}

test.each(METHODS)(
  'in Slack, the dialog and all steps of method %i, the %s, are those of its request',
  async (...row) => {
    const stage = await setStage(`chosen-in-slack-${row[1]}`);
    const ana = stage.world.person(ANA);
    const shown = await stage.play(async () => {
      await ana.type('/dr promote shop');
      const view = await ana.waitForModal((one) => !isChecking(one) && one.content['submit'] !== undefined);
      const [field] = fieldsOf(objectsOf(view.content, 'blocks'));
      const choices = objectsOf(field?.element ?? {}, 'options').map((option) => String(option['value']));

      await ana.fill('reason', 'typed before the choice');
      // The last choice counts.
      for (const choice of [...choices.toReversed(), choices[row[0] - 1] ?? '']) await ana.fill('Method', choice);
      await ana.fill('region', 'us-west-2');
      const dialog = ana.read(await ana.waitForModal());
      await ana.click('Show all steps');
      const steps = ana.read(await ana.waitForModal('Steps and their AWS calls'));
      await ana.dismiss();
      await ana.submit();
      return { dialog, steps };
    });
    await stage.pass(10);

    expectRequestAsShown(stage, `${shown.dialog}\n${shown.steps}`, row);
    expect(summarize(shown.dialog).losses).toEqual([row[2]]);
    expect(shown.steps.split('Other methods')[1]).toMatch(row[1] === 'failover' ? /^\W*Switchover/ : /^\W*Failover/);
    expect(getRequested(stage).request.reason).toBe('typed before the choice');
  },
);

test('if Slack drops the update after a choice, Submit shows the chosen plan and requests nothing yet', async () => {
  const stage = await setStage('chosen-without-update');
  const { world } = stage;
  const ana = world.person(ANA);
  const shown = await stage.play(async () => {
    await ana.type('/dr promote shop');
    await ana.waitForModal((one) => !isChecking(one) && one.content['submit'] !== undefined);
    await ana.fill('region', 'us-west-2');
    await ana.fill('reason', 'practice');
    for (let nth = 1; nth <= 5; nth++) world.slack.faults.onCall('views.update', nth, '503');
    await ana.fill('Method', 'Failover by force');
    await world.clock.sleep(20_000);
    expect(summarize(ana.read(await ana.waitForModal())).losses).toEqual(['none']);

    await ana.submit();
    expect(world.operationIds().map((id) => world.operation(id)?.request.requestedAt)).toEqual([undefined]);
    const dialog = ana.read(await ana.waitForModal());
    await ana.submit();
    return dialog;
  });
  await stage.pass(10);

  expect(shown).toContain('This dialog described another method');
  expect(summarize(shown).losses).toEqual(['at most']);
  expect(getRequested(stage).plan.database.method).toBe('failover');
});

test.each(METHODS)('a terminal shows method %i, the %s, last, before it asks for the region', async (...row) => {
  const stage = await setStage(`chosen-in-terminal-${row[1]}`);
  const ana = new TerminalUser(stage.world, stage.config.people['ana']?.aws?.[0] ?? '');
  const answers = { 'Number [1]': String(row[0]), 'To confirm': 'us-west-2', 'Why?': 'practice' };
  const { err, status } = await stage.play(() => ana.type('promote shop', { answers }));
  await stage.pass(10);

  expect(status).toBe(0);
  const [beforeChoice = '', afterChoice = ''] = err.slice(0, err.indexOf('To confirm')).split('Number [1]');
  expectRequestAsShown(stage, row[0] === 1 ? beforeChoice : afterChoice, row);
});

test('choosing a method shows a plan only to its requester, and requests nothing', async () => {
  const stage = await setStage('chosen-by-another');
  const connect = (id: string) => new TerminalUser(stage.world, stage.config.people[id]?.aws?.[0] ?? '').connection;
  const form = encodeCommandForm({ text: 'promote shop', triggerId: 'first' });
  const { view } = await stage.play(() => sendForm(connect('ana'), form));
  const choose = async (id: string, metadata = view?.private_metadata ?? '') => {
    const values = { method: 'no such method', region: 'us-west-2', reason: 'practice' };
    const choice = encodeSubmissionForm({ viewId: id, callbackId: CHOOSE_METHOD, metadata, values });
    const { answer } = await stage.play(() => sendForm(connect(id), choice));
    return answer?.response_action === 'update' ? answer.view.callback_id : answer;
  };

  expect([await choose('ana'), await choose('bo'), await choose('ana', '{}')]).toEqual([
    'promote',
    'refusal',
    'refusal',
  ]);
  expect(stage.world.operationIds().map((id) => stage.world.operation(id)?.request.requestedAt)).toEqual([undefined]);
});
