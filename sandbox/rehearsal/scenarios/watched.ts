import { withMode } from '../../world/modes.ts';
import { ANA, approve, askInDialog, BO, HOME, STANDBY } from '../actions.ts';
import type { Scenario } from '../scenario.ts';
import { offers, refuses } from '../seen.ts';

/** No person looks at a dashboard. People first hear of the loss from the watch's message, and begin with its button. */
export const noticedByTheWatch: Scenario = {
  name: 'noticed-by-the-watch',
  says: 'home is lost while everybody sleeps: Muster tells them, and the promote begins with the button under its message',
  application: 'shop',
  isWatched: true,
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    const ana = world.person(ANA);
    await ana.waitForMessage(offers('modal:open-promote'), { timeout_s: 600 });
    await script.pause(30, 90);
    await ana.click('modal:open-promote');
    await askInDialog(script, ana, STANDBY, { reason: 'Muster says that users are not served' });
    await approve(script, world.person(BO));
  },
};

export const observeRegionLost: Scenario = {
  name: 'observe-region-lost',
  says: 'home is lost with mode: observe: Muster alerts and shows the possible loss, refuses the promote, and changes nothing',
  application: 'shop',
  isWatched: true,
  config: (config) => ({
    ...config,
    applications: Object.fromEntries(
      Object.entries(config.applications).map(([name, app]) => [name, withMode(app, 'observe')]),
    ),
  }),
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    const ana = world.person(ANA);
    await ana.waitForMessage(/npx --no-install muster runbook shop/, { timeout_s: 600 });
    await script.pause(30, 90);
    await ana.type('/dr plan shop');
    await script.pause(30, 60);
    script.commandGiven();
    await ana.type('/dr promote shop');
    await ana.waitForModal(refuses('mode-forbids'), { timeout_s: 60 });
    await ana.dismiss();
    await script.pause(120, 180);
  },
};
