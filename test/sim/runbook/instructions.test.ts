import { describe, expect, test } from 'vitest';
import { planRecordMoves } from '../../../core/aws/record-moves.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import { getTrafficRunbook } from '../../../core/traffic/kinds.ts';
import { asGroup, changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { withListener } from '../../../sandbox/rehearsal/scenarios/fence.ts';
import { workers } from '../../../sandbox/rehearsal/scenarios/workers.ts';
import { keepAwsLoaded } from '../../warm-aws.ts';
import { hasCli, openTerminal } from '../aws-terminal.ts';
import { SCRIPTED_VARIANTS } from '../unwatched-world.ts';

keepAwsLoaded();

/** Returns the shell blocks of the page's section whose title begins so. */
function listBlocks(page: string, title: string): readonly string[] {
  const section = page.split(/^## /m).find((one) => one.startsWith(title)) ?? '';
  return [...section.matchAll(/^```sh\n([\s\S]*?)^```/gm)].map(([, block = '']) => block);
}

/** Both kinds of service, every kind of worker, both listeners, a cache, and a table that only one region may write to. */
const withEverything = (config: Config): Config =>
  changeShop(withListener(workers.config?.(config) ?? config), (shop) => ({
    ...shop,
    services: [
      ...shop.services,
      ...shop.services.slice(1).map(({ active, idle, ...one }) => asGroup({ ...one, active, idle, name: 'batch' })),
    ],
    data: [{ kind: 'dynamodb-table', name: 'shop-carts', writes: 'one-region' }],
  }));

describe.runIf(hasCli)(
  'the commands of the exported runbook, in the simulator (run only where `aws` is installed)',
  () => {
    test('the runbook tests cover every shell block of the exported runbook', async () => {
      const { page } = await openTerminal({ config: withEverything });
      const typed = ['Act', 'By hand, forced', 'By hand, planned', "Home's database"].flatMap((one) =>
        listBlocks(page, one),
      );
      expect(typed.length).toBe(page.match(/^```sh$/gm)?.length);
    });

    test.each(['forced', 'planned'])(
      'the runbook’s commands for a %s promote move the writer, capacity and users',
      async (way) => {
        const { page, app, type, pass, state, locateUsers } = await openTerminal({ config: withEverything });
        const blocks = [...listBlocks(page, 'Act'), ...listBlocks(page, `By hand, ${way}`)];
        expect(blocks.length).toBeGreaterThan(8);
        for (const block of blocks) {
          await type(block);
          await pass(block.includes('global-cluster') ? 600 : 180);
        }
        expect(await locateUsers()).toEqual([app.standby]);
        const running = app.services.map(({ name, active }) => [name, { home: 0, standby: active.desired }]);
        expect(state()).toMatchObject({ writer: app.standby, running: Object.fromEntries(running) });
      },
    );

    test('the runbook’s commands for a stale home database recreate the global cluster', async () => {
      const { page, app, type, pass } = await openTerminal({ config: (config) => config });
      const arn = `arn:aws:rds:${app.standby}:111122223333:cluster:shop-usw2`;
      await type(
        `aws rds remove-from-global-cluster --region ${app.standby} --global-cluster-identifier shop --db-cluster-identifier ${arn}`,
      );
      const steps = listBlocks(page, "Home's database").flatMap((block) => block.split(/^(?=# \d)/m));
      expect(steps).toHaveLength(4);
      for (const step of steps) {
        await pass(600);
        // The page leaves this to the console.
        if (step.includes('create-global-cluster')) {
          await type(`aws rds delete-global-cluster --region ${app.standby} --global-cluster-identifier shop`);
          await pass(120);
        }
        await type(step);
      }
      expect(
        await type(`aws rds describe-global-clusters --region ${app.standby} --global-cluster-identifier shop`),
      ).toContain(arn);
    });

    test.each(SCRIPTED_VARIANTS)(
      'the runbook’s commands move users to the standby and back with the strategy `%s`',
      async (_, variant) => {
        const { page, app, type, read, locateUsers } = await openTerminal(variant);
        const block = getTrafficRunbook(app, 'standby').commands.join('\n');
        expect(page).toContain(block);
        await type(block);
        expect(await locateUsers()).toEqual([app.standby]);
        if (block.includes('records-moved.json')) {
          const ofStep = planRecordMoves(read('records-before.json'), requireZone(app.traffic));
          expect(ofStep).not.toEqual([]);
          expect(read('records-moved.json').Changes).toEqual(
            ofStep.map(({ after }) => ({ Action: 'UPSERT', ResourceRecordSet: after })),
          );
        }
        await type(getTrafficRunbook(app, 'home').commands.join('\n'));
        expect(await locateUsers()).toEqual([app.home]);
      },
    );
  },
);
