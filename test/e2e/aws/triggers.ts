import { setTimeout as sleep } from 'node:timers/promises';
import { repeat } from '../support.ts';
import type { LambdaService } from './lambda.ts';
import type { LedgerStream } from './ledger-stream.ts';
import type { FunctionResource } from './stacks.ts';

/** Starts the readers of the ledger's stream, and the schedules of every minute. Those of a later deployment start too. */
export function startTriggers(lambda: LambdaService, ledger: LedgerStream): void {
  const readers = new Set<string>();
  void repeat(1000, async () => {
    for (const mapping of lambda.listResources('AWS::Lambda::EventSourceMapping')) {
      if (!readers.has(mapping.functionName)) startReader(lambda, ledger, mapping);
      readers.add(mapping.functionName);
    }
  });
  void repeat(60_000, async () => {
    for (const { functionName, ScheduleExpression } of lambda.listResources('AWS::Scheduler::Schedule'))
      if (ScheduleExpression === 'rate(1 minute)') lambda.invokeLater(functionName, '{}');
  });
}

function startReader(lambda: LambdaService, { records }: LedgerStream, mapping: FunctionResource): void {
  const { functionName, BatchSize = 100 } = mapping;
  let delivered = 0;
  void repeat(250, async () => {
    const Records = records.slice(delivered, delivered + BatchSize);
    if (Records.length === 0) return;
    const result = await lambda.invoke(functionName, JSON.stringify({ Records }));
    if (result === 'throttled' || result.hasFailed) await sleep(1000);
    else delivered += Records.length;
  });
}
