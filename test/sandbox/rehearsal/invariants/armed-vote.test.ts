import { expect, test } from 'vitest';
import { armApplication } from '../../../../sandbox/rehearsal/scenarios/armed.ts';
import { planOf, Stage } from './stage.ts';

const PLAN = planOf('failover');
const callOnArmedVote = async (stage: Stage): Promise<string> => {
  await stage.asked(PLAN).vote('Muster', 'Muster', PLAN, { choice: 'armed' }).decided().noReturn().failover();
  return stage.violations().join('\n');
};

test('an automatic approval is a violation when automatic failover is not enabled', async () => {
  expect(await callOnArmedVote(new Stage())).toMatch(/quorum-before-no-return: .*shop is not armed/);
});

test('the invariant check reports each unmet precondition of an automatic approval', async () => {
  const stage = new Stage({}, [], (config) => armApplication(config, 'shop'));
  stage.append(stage.world.streams.lock('shop'), { type: 'lock-set', by: 'bo', data: { reason: 'no', command: '1' } });
  await stage.bare.play(stage.world.clock.sleep(60_000));
  const told = await callOnArmedVote(stage);
  const conditions = ['takes no writes', 'lead to the standby', 'veto window', 'has locked', 'is ready', 'the limit'];
  expect(conditions.filter((condition) => !told.includes(condition))).toEqual([]);
});
