import { expect, test } from 'vitest';
import { ANA, approve, askInDialog, BO, HOME } from '../../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { approveTheMove, ended, promoted } from '../../../sandbox/rehearsal/scenarios/failback.ts';
import { isLoaded, offers, shownBy } from '../../../sandbox/rehearsal/seen.ts';
import type { Message, View } from '../../../simulator/slack/model.ts';
import { renderMessage } from '../../../simulator/slack/render.ts';
import { playScenario } from '../runs.ts';

const offersAllSteps = ({ content }: View): boolean => JSON.stringify(content).includes('modal:all-steps');

test('the to-do items of a promote and its failback stay in the status until dismissed', async () => {
  const read: Record<string, string> = {};
  const story: Scenario = {
    name: 'follow-ups',
    says: 'home is lost and comes back; people go home by the button of that message',
    application: 'shop',
    kind: 'failback',
    disaster: (world) => world.lose(HOME),
    people: async (world, script) => {
      const ana = world.person(ANA);
      const type = async (command: string): Promise<string> => {
        const before = ana.messages().length;
        await ana.type(command);
        await script.pause(5, 6);
        return ana.messages().slice(before).map(renderMessage).join('\n');
      };
      const readEnd = (): string =>
        renderMessage(ana.messages().findLast((one) => shownBy(one)?.phase === 'ended') as Message);
      const open = async (button: string, operation = 'promote-'): Promise<string> => {
        await ana.click(button, { in: (one) => shownBy(one)?.operation.startsWith(operation) === true });
        const text = ana.read(await ana.waitForModal(isLoaded));
        await ana.dismiss();
        return text;
      };
      await promoted(world, script);
      read['promote'] = readEnd();
      read['details'] = await open('Details');
      read['report'] = await open('Report');
      read['back'] = renderMessage(await ana.waitForMessage(offers('modal:open-failback'), { timeout_s: 12 * 3_600 }));
      await script.pause(300, 301);
      read['readiness'] = await type('/dr readiness shop');
      await ana.click('modal:open-failback');
      await ana.waitForModal(offersAllSteps);
      await ana.click('Show all steps');
      read['steps'] = ana.read(await ana.waitForModal('Steps and their AWS calls'));
      await ana.dismiss();
      await askInDialog(script, ana, HOME, { reason: 'us-east-1 is back' });
      await approve(script, world.person(BO));
      await approveTheMove(world, script);
      await ended(world, 'failback', 4);
      await script.pause(10, 11);
      read['failback'] = readEnd();
      read['recovery'] = await open('Details', 'failback-');
      read['outdated'] = await open('Details');
      await script.pause(300, 301);
      read['status'] = await type('/dr status shop details');
      read['wrong'] = await type('/dr dismiss shop code');
      read['dismissed'] = await type('/dr dismiss shop snapshot');
      await type('/dr dismiss shop backup');
      read['after'] = await type('/dr status shop details');
    },
  };
  const { result, world } = await playScenario(story, '1');
  expect([result.outcome, result.violations]).toEqual(['succeeded', []]);
  expect(read['promote']).toContain(
    'there is no standby. Do not use us-east-1, and do not apply your infrastructure code.',
  );
  const deadline =
    /^\*By .* UTC:\* to list lost rows, restore a temporary database copy\. Production stays untouched\. See Details\.$/m;
  expect(read['promote']).toMatch(deadline);
  expect(read['promote']?.split(/\s+/).length, read['promote']).toBeLessThanOrEqual(90);
  expect(read['details']).toMatch(/aws ecs update-service.*infrastructure code.*muster-rescue-\*.*In AWS’s console/s);
  expect(read['status']).toMatch(/restore a temporary database copy.*dismiss shop backup/);
  expect(read['failback']).not.toContain('When you have time');
  expect(read['report']).toContain('*Checks:* Served and verified from outside: met');
  expect(read['steps']).toContain('rds:SwitchoverGlobalCluster');
  expect(read['back']).toContain('us-east-1 is back and in sync');
  expect(world.person(ANA).messages().filter(offers('modal:open-failback'))).toHaveLength(1);
  expect(read['readiness']).not.toContain('is disabled');
  expect(read['failback']).toMatch(/rows that the promote lost, from the snapshot `muster-rescue-shop-use1-/);
  for (const dialog of ['details', 'recovery', 'outdated']) {
    expect(read[dialog]?.match(/npx --no-install muster report promote-\S+ --markdown/g)).toHaveLength(1);
    expect(read[dialog]).not.toContain('aws rds restore-');
  }
  expect(read['outdated']).toContain('shop has moved again since');
  expect(read['failback']).not.toMatch(/nothing\.|do not apply/i);
  expect(read['status']).toMatch(/To do:.*muster-rescue-shop-use1-.*dismiss shop snapshot/);
  expect(read['status']).not.toContain('not checked since the last move');
  expect(read['wrong']).toContain('nothing was dismissed');
  expect(read['dismissed']).toContain('Ana Souza took this off the list');
  expect(read['after']).not.toContain('To do:');
});
