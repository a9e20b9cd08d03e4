import type { Stream } from '../../../core/base/streams.ts';
import { getDatabaseKind } from '../../world/kinds/databases.ts';
import { NOTHING, type Rule, type Scene } from './rule.ts';

export const standbyIsReal: Rule = {
  name: 'standby-is-real',
  says: 'a report that names a standby is right: a database in another region follows the writer',
  begin: (scene) => (happened) => {
    if (happened.what !== 'ledger' || happened.change.eventName !== 'INSERT') return NOTHING;
    const event = scene.book.entries(happened.change.keys['stream']?.S ?? '').at(-1)?.event;
    if (event?.type !== 'operation-ended' || event.data.report?.standby === undefined) return NOTHING;
    return event.data.report.noStandbySince === null && !hasStandby(event.stream as Stream, scene)
      ? [`${event.stream} says that there is a standby (${event.data.report.standby}), and nothing follows the writer`]
      : NOTHING;
  },
};

function hasStandby(stream: Stream, { world, book }: Scene): boolean {
  const application = book.events(stream, 'operation-drafted')[0]?.event.data.application;
  const running = world.applications.find(({ name }) => name === application);
  return running !== undefined && getDatabaseKind(running).hasFollower(running, world);
}
