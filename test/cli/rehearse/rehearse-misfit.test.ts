import { expect, test } from 'vitest';
import { loadConfigOrExample } from '../../../cli/artifacts.ts';
import { explainMisfit } from '../../../cli/rehearse/rehearse-misfit.ts';
import { InvalidConfigError } from '../../../infra/config-file.ts';

const example = await loadConfigOrExample();
const changed = { ...example, paging: undefined };

test.each([
  ['the example itself', example, 'promote'],
  ['a scenario for any file', changed, undefined],
])('an error with %s remains a defect', async (_, config, kind) => {
  const error = new Error('waited 60 s');
  expect(await explainMisfit(error, config, 'planned', kind)).toBe(error);
});

test('a scenario whose settings make the file invalid names the key', async () => {
  expect(
    await explainMisfit(new InvalidConfigError('paging is missing'), changed, 'isolated', undefined),
  ).toMatchObject({
    name: 'UsageError',
    message: expect.stringContaining('paging is missing'),
  });
});
