import { ANA, STANDBY } from '../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../sandbox/rehearsal/scenario.ts';
import { STANDBY_CHECK_ID, withBothRegions } from '../../sandbox/rehearsal/scenarios/both-regions.ts';
import { createDirectReader } from '../../sandbox/world/kinds/site.ts';

/** Reminders as a scenario, so that the rights of what sends them and of what answers their buttons are checked as well. */
export const REMINDERS_SCENARIO: Scenario = {
  name: 'reminders',
  says: 'Nothing breaks; people are reminded to rehearse, and one of them passes it on.',
  application: 'shop',
  config: (config) => ({
    ...config,
    drills: { ...config.drills, quietHours: { from: '00:00', to: '00:00' } },
  }),
  people: async (world) => {
    await world.lambda.invoke(STANDBY, 'muster-reminders', {});
    const ana = world.person(ANA);
    await ana.click('Pass to next');
    await ana.waitForModal(/Muster tells them/);
    await ana.submit();
    // After the first read, the function reads new events by their keys.
    await world.lambda.invoke(STANDBY, 'muster-reminders', {});
  },
};

export const PIN_REMINDER_SCENARIO: Scenario = {
  name: 'reminders-of-a-pin',
  says: 'People take the standby out by hand, and are reminded of it.',
  application: 'shop',
  isWatched: true,
  config: (config) => withBothRegions(REMINDERS_SCENARIO.config?.(config) ?? config),
  people: async (world) => {
    const pin = { HealthCheckId: STANDBY_CHECK_ID, Disabled: true, Inverted: true };
    for (const shop of world.applications)
      createDirectReader(world, shop)('us-east-1', world.route53.service, 'UpdateHealthCheck', pin);
    await world.clock.sleep(180_000);
    await world.lambda.invoke(STANDBY, 'muster-reminders', {});
  },
};
