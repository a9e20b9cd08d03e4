import type { ExecutionStatus, HistoryEvent } from '@aws-sdk/client-sfn';
import * as schemas from '@aws-sdk/client-sfn';
import type { Service } from '../aws/service.ts';
import type { Clock } from '../clock.ts';
import type { Environment } from '../environment.ts';
import type { Random } from '../random.ts';
import { executionOperations } from './executions.ts';
import type { InvokeLambda } from './line.ts';
import { machineOperations } from './machines.ts';
import { type MachineSeed, Region } from './region.ts';
import { type StatusChangeEvent, statusChange } from './view.ts';

interface StepFunctionsOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly environment: Environment;
  readonly accountId: string;
  /** A rejection is a defect of the simulator, not an error of the function: no Catch applies. */
  readonly invokeLambda: InvokeLambda;
  /** Delivery is best effort on AWS: the listener may drop, delay or repeat events. */
  readonly onStatusChange?: (event: StatusChangeEvent) => void;
}

/** The current state, without the lag of the API's reads. */
export interface ExecutionReport {
  readonly arn: string;
  readonly name: string;
  readonly stateMachineName: string;
  readonly status: ExecutionStatus;
  readonly started_ms: number;
  readonly stopped_ms: number | undefined;
  /** The names of the states that the execution is in, outermost first. */
  readonly states: readonly string[];
  readonly input: string;
  readonly output: string | undefined;
  readonly error: string | undefined;
  readonly cause: string | undefined;
  readonly events: readonly HistoryEvent[];
}

export interface StepFunctions {
  readonly service: Service;
  /** Creates a state machine and returns its ARN. Validates as CreateStateMachine does, unless `isAccepted` is set. */
  readonly seed: (region: string, seed: MachineSeed) => string;
  readonly executions: (region: string) => readonly ExecutionReport[];
}

/** Simulates Step Functions standard workflows, with an interpreter that runs on the virtual clock. */
export function createStepFunctions(options: StepFunctionsOptions): StepFunctions {
  const regions = new Map<string, Region>();
  const random = options.random.split('stepfunctions');
  const regionOf = (name: string): Region => {
    const known = regions.get(name);
    if (known) return known;
    const draws = random.split(name);
    const region: Region = new Region({
      region: name,
      accountId: options.accountId,
      clock: options.clock,
      environment: options.environment,
      invokeLambda: options.invokeLambda,
      random: draws,
      onStatus: (execution) => options.onStatusChange?.(statusChange(execution, draws.uuid(), options.accountId, name)),
    });
    regions.set(name, region);
    return region;
  };
  return {
    service: { id: 'sfn', schemas, operations: { ...machineOperations(regionOf), ...executionOperations(regionOf) } },
    seed: (region, seed) => regionOf(region).create(seed).arn,
    executions: (region) =>
      [...regionOf(region).executions.values()].map((execution) => ({
        arn: execution.arn,
        name: execution.name,
        stateMachineName: execution.revision.name,
        status: execution.status,
        started_ms: execution.started_ms,
        stopped_ms: execution.stopped_ms,
        states: execution.states,
        input: execution.input,
        output: execution.output,
        error: execution.error,
        cause: execution.cause,
        events: execution.history.events,
      })),
  };
}
