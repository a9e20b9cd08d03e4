import { getHostToResolve } from '../../core/aws/alias.ts';
import { SIDES } from '../../core/base/side.ts';
import { countRunning } from '../explorer/truth/truth.ts';
import { tryCommit } from '../explorer/work/consumers.ts';
import { listLostSpans } from '../rehearsal/measure.ts';
import type { Span } from '../rehearsal/spans.ts';
import type { RunningApplication } from '../world/applications.ts';
import { isWorker } from '../world/kinds/compute.ts';
import type { World } from '../world/world.ts';
import { USERS } from './users.ts';

const SECOND_MS = 1_000;

/** For how long writes were acknowledged that the writer now lacks. */
export interface LostWrites {
  readonly users_ms: number;
  /** The further time in which only workers wrote. */
  readonly workers_ms: number;
}

/**
 * Counts lost writes as the explorer does: a write must have been acknowledged to someone, and be missing now. Tasks that
 * could have written, but that no user reached, have lost nothing.
 */
export class LostWritesMeter {
  readonly #world: World;
  /** When an application's workers committed, oldest first. */
  readonly #workerSpans = new Map<string, (Span & { readonly writer: string })[]>();

  constructor(world: World) {
    this.#world = world;
    this.#recordWorkers();
  }

  measure(running: RunningApplication, databaseId: string): LostWrites {
    const lost = { users_ms: 0, workers_ms: 0 };
    for (const { writer, from_ms, to_ms } of listLostSpans(running, databaseId))
      for (let at_ms = from_ms; at_ms < to_ms; at_ms += SECOND_MS) {
        const length_ms = Math.min(SECOND_MS, to_ms - at_ms);
        if (this.#didUserWrite(running, writer, at_ms)) lost.users_ms += length_ms;
        else if (this.#didWorkerWrite(running, writer, at_ms)) lost.workers_ms += length_ms;
      }
    return lost;
  }

  #didUserWrite({ entrances }: RunningApplication, writer: string, at_ms: number): boolean {
    const resolvers = Array.from({ length: USERS }, (_, user) => `user-${user}`);
    return entrances.some(({ application, config }) =>
      resolvers.some((resolver) => {
        const { records } = this.#world.route53.resolverAnswer(resolver, getHostToResolve(config), 'A', at_ms);
        const region = application.regionOf(records.find(({ type }) => type === 'A')?.data ?? '', at_ms);
        const outcome = region === undefined ? undefined : application.writeAt(region, at_ms);
        return outcome?.served === true && outcome.writer === writer;
      }),
    );
  }

  #didWorkerWrite({ name }: RunningApplication, writer: string, at_ms: number): boolean {
    const spans = this.#workerSpans.get(name) ?? [];
    return spans.some((span) => span.writer === writer && span.from_ms <= at_ms && at_ms < span.to_ms);
  }

  /** The world keeps no history of its tasks, so this looks once a second. */
  #recordWorkers(): void {
    for (const running of this.#world.applications) {
      const spans = this.#workerSpans.get(running.name) ?? [];
      this.#workerSpans.set(running.name, spans);
      for (const side of SIDES) {
        const isWorking = running.config.services.some((one) => isWorker(one) && countRunning(running, one, side) > 0);
        const commit = isWorking ? tryCommit(this.#world, running, running.config[side]) : undefined;
        if (commit === undefined) continue;

        const { at_ms, writer } = commit;
        const last = spans.findLastIndex((span) => span.writer === writer && span.to_ms >= at_ms);
        const [continued] = last < 0 ? [] : spans.splice(last, 1);
        spans.push({ writer, from_ms: continued?.from_ms ?? at_ms, to_ms: at_ms + SECOND_MS });
      }
    }
    this.#world.clock.after(SECOND_MS, () => this.#recordWorkers());
  }
}
