import type { StepId } from '../../core/base/step-rules.ts';
import type { Operation } from '../../core/operation/operation.ts';
import type { RunningApplication } from '../world/applications.ts';
import type { World } from '../world/world.ts';

/** How often people look whether they may start the application again. */
const LOOK_EVERY_MS = 5_000;

/**
 * The people who stop and start an application without `services`, as Muster's requests and questions tell them to.
 * Nothing else stops it, so without them it runs in both regions.
 */
export class StopByHand {
  readonly #world: World;
  readonly #note: (text: string) => void;
  readonly #readRequests = new Set<string>();

  constructor(world: World, note: (text: string) => void = () => undefined) {
    this.#world = world;
    this.#note = note;
  }

  /** Call it before an approval. The target is stopped while its old database is replaced, and runs otherwise. */
  followRequest({ application, id, plan }: Operation): void {
    const app = this.#findUnmanaged(application);
    if (app === undefined || this.#readRequests.has(id)) return;
    this.#readRequests.add(id);

    const isStale = plan.database.rebuild?.stale != null;
    if (isStale) this.#set(app, plan.to, true);
    this.#follow(id, (now) => {
      const mayRun = plan.database.rebuild === undefined || isDone(now, 'recreate-home');
      if (mayRun && ['promote', 'failback', 'reprotect'].includes(plan.kind)) this.#set(app, plan.to, false);
      return mayRun;
    });
  }

  /** Call it before a Retry, which answers "Have all writes stopped?" and "Does it run?" with yes. */
  followQuestion({ application, id, plan, steps }: Operation): void {
    const app = this.#findUnmanaged(application);
    if (app === undefined) return;
    const findQuestion = (step: StepId): string | undefined => {
      const { status, pause } = steps.get(step) ?? {};
      return status === 'paused' && pause?.cause === 'question' ? pause.why : undefined;
    };
    if (findQuestion('set-switches') !== undefined) this.#set(app, plan.to, false);

    const regions = [plan.from, plan.to].filter((region) => findQuestion('fence')?.includes(region));
    if (regions.length === 0) return;
    for (const region of regions) this.#set(app, region, true);
    this.#follow(id, (now) => {
      if (now.ended === undefined && !isDone(now, 'set-switches')) return false;
      // A source that the writer has left stays stopped, because its database still takes writes.
      const hasWriterLeft = now.ended === undefined || app.writerRegion() !== plan.from;
      for (const region of hasWriterLeft ? [plan.to] : regions) this.#set(app, region, false);
      return now.ended !== undefined;
    });
  }

  #findUnmanaged(application: string): RunningApplication | undefined {
    return this.#world.applications.find(({ name, config }) => name === application && config.services.length === 0);
  }

  #set(app: RunningApplication, region: string, isStopped: boolean): void {
    if (app.isStoppedByHand(region) === isStopped) return;
    app.setStoppedByHand(region, isStopped);
    this.#world.touch();
    this.#note(`people ${isStopped ? 'stop' : 'start'} ${app.name} in ${region} by hand`);
  }

  /** Shows the operation to `act` until that returns true, or the operation has ended. */
  #follow(id: string, act: (operation: Operation) => boolean): void {
    const operation = this.#world.operation(id);
    if (operation === undefined || act(operation) || operation.ended !== undefined) return;
    this.#world.clock.after(LOOK_EVERY_MS, () => this.#follow(id, act));
  }
}

const isDone = ({ steps }: Operation, step: StepId): boolean => steps.get(step)?.status === 'done';
