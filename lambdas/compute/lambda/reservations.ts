import {
  DeleteFunctionConcurrencyCommand,
  GetFunctionConcurrencyCommand,
  LambdaClient,
  PutFunctionConcurrencyCommand,
} from '@aws-sdk/client-lambda';
import type { Capacity } from '../../../core/aws/capacity.ts';
import type { Side } from '../../../core/base/side.ts';
import { findReservation } from '../../../core/compute/lambda/config.ts';
import type { ServiceOfKind } from '../../../core/compute/rules.ts';
import { type ClientOptions, createClientConfig } from '../../base/clients.ts';
import { isNotFoundError, toCallFailure } from '../../base/errors.ts';
import type { ComputeClient } from '../client.ts';
import { callPaced, waitForTurn } from './pacing.ts';
import { removeProvisioned } from './provisioned.ts';

/** The moves of a group run side by side, and cannot pace each other's calls. */
export const THROTTLED_ATTEMPTS = 12;

/** Stops and starts the functions of one service in one region. The reconciler restores their provisioned concurrency. */
export function createSetter(
  place: ServiceOfKind<'lambda'>[Side],
  region: string,
  clientOptions: ClientOptions,
): ComputeClient['set'] {
  const { functions } = place;
  const quotaKey = `${clientOptions.account?.id ?? 'own'} ${region}`;

  /** Only a function with provisioned concurrency costs further calls. */
  async function stop(lambda: LambdaClient, name: string): Promise<void> {
    try {
      await reserve(lambda, name, 0);
    } catch (error) {
      const mayBeProvisioned = error instanceof Error && error.name === 'InvalidParameterValueException';
      if (!mayBeProvisioned || !(await removeProvisioned(lambda, quotaKey, name))) throw error;
      await waitForTurn(quotaKey);
      await reserve(lambda, name, 0);
    }
  }

  async function set({ desired, stoppedParts = [] }: Capacity): Promise<void> {
    const lambda = new LambdaClient(
      createClientConfig(region, { ...clientOptions, throttledAttempts: THROTTLED_ATTEMPTS }),
    );
    // An undo keeps the count from before Muster's first change, but may have the list from a later one.
    const keptStopped = desired + stoppedParts.length <= functions.length ? stoppedParts : [];
    let isPartlyDone = false;
    const change = async (name: string): Promise<void> => {
      if (desired === 0 || keptStopped.includes(name)) await stop(lambda, name);
      // A function that runs keeps its reservation, which people may have raised during the incident.
      else if (await isStopped(lambda, name)) {
        await waitForTurn(quotaKey);
        await reserve(lambda, name, findReservation(place, name));
      } else return;
      isPartlyDone = true;
    };

    // A function that Lambda refuses must not keep the others as they are.
    const refusals: unknown[] = [];
    await callPaced(quotaKey, desired === 0 ? functions : functions.toReversed(), (name) =>
      change(name).catch((error: unknown) => {
        if (toCallFailure(error).kind !== 'refused') throw error;
        refusals.push(error);
      }),
    );

    const refusal = refusals.find((error) => !isNotFoundError(error) || refusals.length === functions.length);
    if (refusal !== undefined) throw Object.assign(refusal as Error, { isPartlyDone });
  }

  return set;
}

export const isStopped = async (lambda: LambdaClient, FunctionName: string): Promise<boolean> =>
  (await lambda.send(new GetFunctionConcurrencyCommand({ FunctionName }))).ReservedConcurrentExecutions === 0;

const reserve = (lambda: LambdaClient, FunctionName: string, concurrency: number | undefined): Promise<unknown> =>
  concurrency === undefined
    ? lambda.send(new DeleteFunctionConcurrencyCommand({ FunctionName }))
    : lambda.send(new PutFunctionConcurrencyCommand({ FunctionName, ReservedConcurrentExecutions: concurrency }));
