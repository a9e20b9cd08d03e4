import {
  DeleteFunctionConcurrencyCommand,
  GetFunctionConcurrencyCommand,
  type LambdaClient,
  PutFunctionConcurrencyCommand,
} from '@aws-sdk/client-lambda';
import type { Capacity } from '../../../core/aws/capacity.ts';
import type { Side } from '../../../core/base/side.ts';
import { findReservation } from '../../../core/compute/lambda/config.ts';
import type { ServiceOfKind } from '../../../core/compute/rules.ts';
import { isNotFoundError, toCallFailure } from '../../base/errors.ts';
import type { RecordNote } from '../client.ts';
import { callPaced, waitForTurn } from './pacing.ts';
import { removeProvisioned } from './provisioned.ts';

/** Only a function with provisioned concurrency costs further calls. */
async function stop(lambda: LambdaClient, quotaKey: string, name: string, recordNote?: RecordNote): Promise<void> {
  try {
    await reserve(lambda, name, 0);
  } catch (error) {
    const mayBeProvisioned = error instanceof Error && error.name === 'InvalidParameterValueException';
    const wasProvisioned = mayBeProvisioned && (await removeProvisioned(lambda, quotaKey, name, recordNote));
    if (!wasProvisioned) throw error;
    await waitForTurn(quotaKey);
    await reserve(lambda, name, 0);
  }
}

/** Stops and starts the functions of one service in one region. The reconciler restores their provisioned concurrency. */
export async function setReservations(
  lambda: LambdaClient,
  quotaKey: string,
  place: ServiceOfKind<'lambda'>[Side],
  { desired, stoppedParts = [] }: Capacity,
  recordNote?: RecordNote,
): Promise<void> {
  const { functions } = place;
  // An undo keeps the count from before Muster's first change, but may have the list from a later one.
  const keptStopped = desired + stoppedParts.length <= functions.length ? stoppedParts : [];
  let isPartlyDone = false;
  const change = async (name: string): Promise<void> => {
    if (desired === 0 || keptStopped.includes(name)) await stop(lambda, quotaKey, name, recordNote);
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

export const isStopped = async (lambda: LambdaClient, FunctionName: string): Promise<boolean> =>
  (await lambda.send(new GetFunctionConcurrencyCommand({ FunctionName }))).ReservedConcurrentExecutions === 0;

const reserve = (lambda: LambdaClient, FunctionName: string, concurrency: number | undefined): Promise<unknown> =>
  concurrency === undefined
    ? lambda.send(new DeleteFunctionConcurrencyCommand({ FunctionName }))
    : lambda.send(new PutFunctionConcurrencyCommand({ FunctionName, ReservedConcurrentExecutions: concurrency }));
