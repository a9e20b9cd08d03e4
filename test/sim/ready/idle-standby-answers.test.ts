import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { answer, withHeaders } from '../../../sandbox/application/answers.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { createUnwatchedWorld } from '../unwatched-world.ts';

const IDLE_STANDBYS: Readonly<Record<string, (shop: ApplicationConfig) => ApplicationConfig>> = {
  'needs the writer': (shop) => ({
    ...shop,
    database: { ...shop.database, ...(shop.database.kind === 'aurora-global' && { writesThrough: 'cluster' }) },
    verify: { ...shop.verify, needsWriter: true },
  }),
  'runs no task': (shop) => ({
    ...shop,
    services: shop.services.map((service) => ({ ...service, idle: { ...service.idle, min: 0, desired: 0 } })),
  }),
};

test.each(Object.entries(IDLE_STANDBYS))(
  'the watch reports a 404 of a standby that %s, and its usual 503 ends the message',
  async (_, change) => {
    const { world, shop, app, config, pass } = await createUnwatchedWorld({
      config: (file) => changeShop(file, change),
      hasWatch: true,
    });
    const listNews = () =>
      world.slack.workspace.messages
        .in(config.slack.channel)
        .flatMap(({ text }) => (/standby of shop/.test(text) ? text : []));
    const { hostAt } = shop.application;
    const respond = () => withHeaders(answer(404, 'text/plain', ''), { server: 'awselb/2.0' });
    const lackRule: typeof hostAt = (address) => {
      const host = hostAt(address);
      return host?.region === app.standby ? { ...host, respond } : host;
    };
    Object.assign(shop.application, { hostAt: lackRule });
    await pass(6 * 60);
    expect(listNews()).toEqual([expect.stringMatching(/fails\..*HTTP 404/)]);
    Object.assign(shop.application, { hostAt });
    await pass(12 * 60);
    expect(listNews()).toEqual([expect.stringMatching(/usual answer.*only a drill/)]);
  },
);
