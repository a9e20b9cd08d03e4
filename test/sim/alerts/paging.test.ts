import { expect, test } from 'vitest';
import { sendForm } from '../../../client/connection.ts';
import { TEST_PAGE_FORM } from '../../../core/watch/test-page/test-page.ts';
import { HOME } from '../../../sandbox/rehearsal/actions.ts';
import { messageFaults } from '../../../sandbox/rehearsal/invariants/short-decisions.ts';
import { refusePages } from '../../../sandbox/world/refused-pages.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { askedFor } from '../pending.ts';
import { setStage } from '../world.ts';

const LINE = 'No one was paged: SNS failed (KMSAccessDeniedException). Phone the approvers.';

test('a test page of a listed person opens the incident muster-test, and closes it a minute later', async () => {
  const { config, world, play, pass } = await setStage('test-page');
  const ask = (principal = config.people['ana']?.aws?.[0] ?? '') =>
    play(() =>
      sendForm(new TerminalUser(world, principal).connection, TEST_PAGE_FORM).catch((error: unknown) => error),
    );
  const listPages = () => world.services.sns.published().map(({ texts }) => JSON.parse(texts['https'] ?? ''));
  expect(await ask('arn:aws:iam::111122223333:user/unlisted')).toMatchObject({ kind: 'refused' });
  const endRefusal = refusePages(world);
  expect(await ask()).toMatchObject({ data: { outcome: 'failed', error: expect.stringContaining('kms:Generate') } });
  endRefusal();
  expect(await ask()).toMatchObject({ data: { outcome: 'sent' } });
  await pass(50);
  expect(listPages()).toHaveLength(1);
  await pass(30);
  expect(listPages()).toMatchObject(
    ['ALARM', 'OK'].map((NewStateValue) => ({ AlarmName: 'muster-test', NewStateValue })),
  );
});

test('a request says that no one was paged, until SNS accepts a page', async () => {
  const stage = await setStage('pages-refused');
  const { config, world } = stage;
  const listWarnings = () =>
    world.slack.workspace.messages.in(config.slack.channel).filter(({ text }) => text.includes(LINE));
  const endRefusal = refusePages(world);
  world.lose(HOME);
  await askedFor(stage);
  await stage.pass(210);
  expect(listWarnings().map(({ text }) => text)).toContainEqual(expect.stringContaining('APPROVAL NEEDED'));
  expect(listWarnings().flatMap(messageFaults)).toEqual([]);
  endRefusal();
  await stage.pass(130);
  expect(listWarnings()).toEqual([]);
});
