import type { Random } from '../../../simulator/random.ts';
import { refuseExperiments, ringDuringExperiments } from '../../rehearsal/scenarios/isolation.ts';
import { type ApiFault, failCalls } from '../../world/api-faults.ts';
import type { World } from '../../world/world.ts';

const failFis = (fault: Omit<ApiFault, 'service'>) => (world: World) =>
  void failCalls(world, { ...fault, service: 'fis' }, 'fis');

/** The ways in which a run's AWS FIS experiments can behave, by name. */
export const EXPERIMENT_FATES = {
  usual: () => undefined,
  'alarm-rings': (world) => ringDuringExperiments(world, 'shop'),
  refused: refuseExperiments,
  'safety-lever': ({ services, deployment }) => services.fis.setSafetyLever(deployment.region, true),
  silent: failFis({ how: 'hang' }),
  'loses-answers': failFis({ how: 'effect-then-hang', share: 0.5 }),
} as const satisfies Readonly<Record<string, (world: World) => void>>;

/** Makes the first act a live drill in three of four runs with `drill.isolate`. Live drills would otherwise be rare. */
export function withLiveDrillFirst<Act>(acts: readonly Act[], random: Random): readonly Act[] {
  const liveDrill = { operation: 'live-drill', method: 'proposed', isDisaster: false, people: 'approve' } as const;
  return random.next() < 0.25 ? acts : acts.map((act, nth) => (nth === 0 ? { ...act, ...liveDrill } : act));
}
