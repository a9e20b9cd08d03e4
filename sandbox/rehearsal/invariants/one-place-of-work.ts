import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { isMusters, NOTHING, type Rule, type Scene } from './rule.ts';

export const onePlaceOfWork: Rule = {
  name: 'one-place-of-work',
  says: 'in a planned move Muster starts a service marked `worker` only when none of its tasks runs in the other region',
  begin: (scene) => (happened) =>
    happened.what === 'arrival'
      ? scene.world.applications.flatMap((one) => startsSecond(happened.at, one, scene))
      : NOTHING,
};

function startsSecond(at: FaultPoint, running: RunningApplication, { world, book }: Scene): readonly string[] {
  if (!isMusters(at) || at.service !== 'ecs' || at.action !== 'UpdateService') return NOTHING;
  const { config, name, services } = running;
  const { cluster, service, desiredCount } = at.input;
  // A home that is left by force may not answer: its tasks are stopped as far as it does.
  const operation = world.operation(book.holderOf(name) ?? '');
  if (operation?.plan.forced !== false || !(Number(desiredCount) > 0)) return NOTHING;
  // The pause has told people what a Skip means.
  if (operation.steps.get('fence')?.outcome === 'skipped') return NOTHING;
  return config.services.flatMap((one) => {
    if (one.kind !== 'ecs' || !one.worker) return [];
    const [here, there] = at.region === config.home ? (['home', 'standby'] as const) : (['standby', 'home'] as const);
    if (config[here] !== at.region || one[here].cluster !== cluster || one[here].service !== service) return [];
    const left = services.ecs.executingTasks(config[there], one[there].cluster, one[there].service);
    return left === 0
      ? []
      : [`${at.caller.name} starts ${one.name} in ${at.region}, and ${left} of its tasks run in ${config[there]}`];
  });
}
