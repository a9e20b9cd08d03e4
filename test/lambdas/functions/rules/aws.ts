import { known } from '../../../../core/base/observed.ts';
import { getCurrentRound, type Operation } from '../../../../core/operation/operation.ts';
import { hashPlan, type Plan } from '../../../../core/plan/plan.ts';
import type { StepResult } from '../../../../core/runner/protocol.ts';
import { promoteDatabase } from '../../../../core/steps/promote-database/definition.ts';
import type { StepDependencies } from '../../../../lambdas/runner/dependencies.ts';
import { runStep } from '../../../../lambdas/runner/run.ts';
import type { Decision, Step, StepContext } from '../../../../lambdas/runner/step.ts';
import { type SwitchObservation, switchTraffic } from '../../../../lambdas/steps/switch-traffic/step.ts';
import type { SwitchChange } from '../../../../lambdas/traffic/client.ts';
import { move, PUT_FLAG } from '../../../core/acts.ts';
import { hashText, OPERATION_ID } from '../../../core/fixture.ts';
import { switchChange } from '../../steps/switch-change.ts';
import type { Beginning } from './ways.ts';

/** How AWS answers the next call. `lost`: AWS accepts it, and the answer does not arrive. */
export type Answer = 'takes' | 'lost' | 'throttles' | 'refuses';

/** A call that moves the writer or, without a database, the users. */
export interface Called {
  readonly what: 'called';
  readonly plan: Plan;
  readonly planHash: string;
  /** Where the step would lead users. */
  readonly target: string;
  readonly now: string;
  readonly took: boolean;
}

/** What is moved by one call, the step that makes it, and the plan that fits. */
export class Aws {
  hasMoved = false;
  answers: Answer = 'takes';
  /** How often another plan was needed so far. */
  replans = 0;
  /** Whose pauses people decide about. */
  readonly mover: 'promote-database' | 'switch-traffic';
  readonly #from: Beginning;
  readonly #now: () => string;
  readonly #tell: (called: Called) => void;

  constructor(from: Beginning, now: () => string, tell: (called: Called) => void) {
    this.#from = from;
    this.#now = now;
    this.#tell = tell;
    this.mover = from.way === 'no-database' ? 'switch-traffic' : 'promote-database';
  }

  /** One round of the step that moves it. */
  async move(world: StepDependencies): Promise<StepResult['status']> {
    const input = { operation: OPERATION_ID, step: this.mover };
    const moved = await (this.mover === 'switch-traffic'
      ? runStep(this.#traffic(), input, world)
      : runStep(this.#writer(), input, world));
    return moved.status;
  }

  /** What people are asked about after an unanswered round, and when home is ready. */
  needed() {
    const plan = this.#planned();
    const facts = { ...this.#from.facts, observedAt: this.#now() };
    return { plan, planHash: hashPlan(plan, hashText), facts, observationText: 'it was looked at again' } as const;
  }

  #planned(): Plan {
    const { plan } = this.#from;
    return this.replans === 0 ? plan : { ...plan, maxLoss_s: 1_000 + this.replans };
  }

  /** One call moves the writer; nothing brings it back. */
  #writer(): Step<null, string> {
    const renewed = (operation: Operation) => ({ ...operation.facts, observedAt: this.#now() });
    return {
      definition: promoteDatabase,
      getTimeLimit_s: () => 3 * 3600,
      atLimit: 'pause',
      pollsWhilePaused: true,
      observe: async () => null,
      decide: (_, { operation, state }): Decision<string> => {
        if (this.hasMoved) return { do: 'done', outcome: 'done', detail: 'it is there' };
        const round = getCurrentRound(operation);
        if (round?.decision === undefined) return { do: 'wait', why: 'people are asked' };
        const wanted = this.#planned();
        if (operation.plan.maxLoss_s === wanted.maxLoss_s) {
          const act = move('failover', `losing-${wanted.maxLoss_s}-s`);
          return { do: 'change', changes: [{ action: 'move', act, noReturn: true }] };
        }
        const isAnswered = round.plan.maxLoss_s === wanted.maxLoss_s && !((state?.resumedAt ?? '') > round.decision.at);
        if (round.decision.outcome !== 'approved' && isAnswered) {
          return { do: 'pause', why: 'people did not want this plan' };
        }
        return { do: 'ask', why: 'the loss is another', plan: wanted, facts: renewed(operation) };
      },
      perform: async (_, context) => this.#perform(context),
      replan: async ({ operation }) => ({ ok: true, value: { plan: operation.plan, facts: renewed(operation) } }),
    };
  }

  /** The real step decides; users travel as soon as its call is taken. */
  #traffic(): Step<SwitchObservation, SwitchChange> {
    return {
      ...switchTraffic,
      observe: async () => ({
        routing: known({ answer: this.hasMoved ? 'standby' : 'home', addresses: [] }),
        isSet: this.hasMoved,
        changes: this.hasMoved ? [] : [switchChange(PUT_FLAG)],
        detailSuffix: '',
      }),
      perform: async (_, context) => this.#perform(context),
    };
  }

  #perform({ operation, app }: StepContext): void {
    // What moves already, AWS does not move again.
    const answers = this.hasMoved ? 'refuses' : this.answers;
    const took = answers === 'takes' || answers === 'lost';
    this.hasMoved ||= took;
    const { plan, planHash } = operation;
    this.#tell({ what: 'called', plan, planHash, target: app.traffic.standby.target, now: this.#now(), took });
    const fails = (name: string, httpStatusCode: number, attempts: number): Error =>
      Object.assign(new Error(name), { name, $metadata: { httpStatusCode, attempts } });
    if (answers === 'lost') throw Object.assign(new Error('no answer'), { name: 'TimeoutError' });
    if (answers === 'throttles') throw fails('ThrottlingException', 400, 4);
    if (answers === 'refuses') throw fails('InvalidDBClusterStateFault', 400, 1);
  }
}
