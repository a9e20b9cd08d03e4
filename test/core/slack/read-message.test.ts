import { expect, test } from 'vitest';
import { COMMANDS } from '../../../core/slack/commands.ts';
import { readMessage } from '../../../core/slack/read-message.ts';

const read = (text: string) => readMessage(text, ['shop', 'blog'], { all: [['shop', 'blog']] });

test.each([
  ['<@U0MUSTER>', 'status'],
  ['<@U0MUSTER> ?', 'status'],
  ['<@U0MUSTER|muster> is Shop up?', 'status shop'],
  ['/dr status shop details', 'status shop details'],
  ['what is the status of blog, please', 'status blog'],
  ['status all', 'status all'],
  ['status shpo', 'status shpo'],
  ['statsu', 'status'],
  ['help promote', 'help promote'],
  ['can you help me with shop', 'help'],
])('the mention "%s" runs the command "%s"', (text, commandText) => {
  expect(read(text)).toEqual({ commandText });
});

test.each([
  ['please promote shop now', '`/dr promote shop`'],
  ['failover shop', '`/dr promote shop`'],
  ['STOP!', '`/dr abort`'],
  ['good morning <!channel>', 'any other command'],
])('the mention "%s" does nothing and tells the user to type %s', (text, command) => {
  expect(read(text).notice).toMatch(/^\*Nothing was done\./);
  expect(read(text).notice).toContain(command);
});

test('a mention runs no command except status and help', () => {
  const texts = COMMANDS.flatMap(({ name }) => [name, `${name} shop`, `shop ${name}`, `status ${name} shop`]);
  expect(new Set(texts.map((text) => read(text).commandText.split(' ')[0]))).toEqual(new Set(['status', 'help']));
});
