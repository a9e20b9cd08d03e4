import { expect, test } from 'vitest';
import { API, changeFromPipeline, followReadme, GOAL } from './first-hour.ts';

// Each account has a file, and so a process, of its own: clients keep the address that process.env first gave them.
test('the README leads Lambda with a table to a passed drill, to "ready", through an upgrade, and to a pipeline', {
  timeout: 1_200_000,
}, async () => {
  const { ana, effort, written } = await followReadme('api', API);
  expect(effort).toEqual(GOAL);
  expect(written).toMatchObject({ database: { kind: 'none' }, data: API.data, services: API.services });
  await changeFromPipeline(ana);
});
