import type { Clock } from '../../../clock.ts';
import type { Environment } from '../../../environment.ts';
import { evaluate, type Statement } from '../../policy-evaluator.ts';
import type { Queue } from './queue.ts';

/** A topic or a bucket. */
interface Source {
  readonly arn: string;
  readonly region: string;
}

export type SendToQueue = (queueArn: string, source: Source, body: string) => void;

interface DeliveryLinks {
  readonly clock: Clock;
  readonly environment: Environment;
  readonly findQueue: (region: string, name: string) => Queue | undefined;
}

/** How often a service tries again while a region is lost. The interval is a guess. */
const RETRY_MS = 20_000;

/** Returns how other services of AWS send to a queue. They drop a message that the queue's policy does not admit. */
export function createQueueDelivery({ clock, environment, findQueue }: DeliveryLinks): SendToQueue {
  return function deliver(queueArn, source, body) {
    const [, , , region = '', , name = ''] = queueArn.split(':');
    if (!environment.regionServes(region) || !environment.regionServes(source.region)) {
      clock.after(RETRY_MS, () => deliver(queueArn, source, body));
      return;
    }

    const queue = findQueue(region, name);
    const { Statement = [] } = JSON.parse(queue?.attributes['Policy'] ?? '{}') as { Statement?: readonly Statement[] };
    const asked = { action: 'sqs:SendMessage', resource: queueArn, context: { 'aws:SourceArn': source.arn } };
    if (evaluate(Statement, asked).allowed) queue?.send({ MessageBody: body });
  };
}
