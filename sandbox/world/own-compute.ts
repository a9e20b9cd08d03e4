import type { Config } from '../../core/base/config/schema.ts';
import { getMoveRules } from '../../core/data/kinds.ts';
import { findPauseDecision } from '../../core/engine/approvals/pause-decision.ts';
import { findFenceHolder } from '../../core/engine/intent.ts';
import type { Operation } from '../../core/engine/operation.ts';
import { lacksServices } from '../../core/plan/capacity/without-services.ts';
import type { Clock } from '../../simulator/clock.ts';
import type { RunningApplication } from './applications.ts';

interface TeamLinks {
  readonly applications: readonly RunningApplication[];
  readonly clock: Clock;
  readonly config: Config;
  readonly onLedger: { push(listener: () => void): unknown };
  operation(id: string): Operation | undefined;
  operationIds(): readonly string[];
  touch(): void;
}

/** Plays the team of each application without services. It stops and starts its own pods or functions when Muster says so. */
export function attendOwnCompute(world: TeamLinks): void {
  const applications = world.applications.filter(({ config }) => lacksServices(config));
  if (applications.length === 0) return;
  let isDue = false;
  const follow = (): void => {
    isDue = false;
    const operations = world
      .operationIds()
      .flatMap((id) => world.operation(id) ?? [])
      .filter(({ request }) => request.requestedAt !== undefined)
      .reverse();
    for (const app of applications)
      app.stopOwnCompute(
        listRegionsToStop(
          world,
          operations.filter(({ application }) => application === app.name),
        ),
      );
    world.touch();
  };
  world.onLedger.push(() => {
    if (!isDue) world.clock.after(1, follow);
    isDue = true;
  });
}

function listRegionsToStop({ config }: TeamLinks, newestFirst: readonly Operation[]): readonly string[] {
  const [newest] = newestFirst;
  if (newest?.plan.database.isStopByPeople && newest.ended === undefined) {
    const isConfirmed = (id: 'fence' | 'set-switches'): boolean => {
      const step = newest.steps.get(id);
      const isConfirming =
        step?.pause?.cause === 'question' && findPauseDecision(config, newest, step)?.choice === 'retry';
      return isConfirming || step?.outcome === 'done';
    };
    const { from, to } = newest.plan;
    const { detail, pause } = newest.steps.get('fence') ?? {};
    const isTargetNamed = (pause?.why ?? detail ?? '').includes(to);
    const isTargetStarted = isConfirmed('set-switches') || newest.steps.get('set-switches')?.status === 'done';
    if (isConfirmed('fence')) return isTargetNamed && !isTargetStarted ? [from, to] : [from];
  }
  // Beside a database that will follow again, the team leaves it running, which is the harder case for Muster.
  const holder = findFenceHolder(newestFirst);
  return holder?.ended !== undefined && getMoveRules(holder.plan).oldDatabaseAfterMove === 'stale'
    ? [holder.plan.from]
    : [];
}
