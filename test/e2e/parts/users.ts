import { request as send } from 'node:https';
import { SHOP_NAME } from '../shop.ts';
import { appendLog } from '../support.ts';
import { resolveName } from './dns.ts';

export interface Order {
  readonly id: number;
  readonly sent_ms: number;
  readonly ended_ms: number;
  /** The region that confirmed the order. Undefined if the order failed. */
  readonly region: string | undefined;
  /** The address that the resolver gave the user. */
  readonly host?: string | undefined;
}

/** Users order four times a second. Returns the orders that have ended, a list that grows. */
export function startUsers(name: string, firstId = 1): readonly Order[] {
  const orders: Order[] = [];
  let nextId = firstId;
  setInterval(async () => {
    const [id, sent_ms] = [nextId++, Date.now()];
    const host = await resolveName(name);
    const region = host === undefined ? undefined : await placeOrder(host, id);
    const order = { id, sent_ms, ended_ms: Date.now(), region, host };
    orders.push(order);
    appendLog('orders', order);
  }, 250);
  return orders;
}

/** Returns the region that has confirmed the order. */
export function placeOrder(host: string, id: number): Promise<string | undefined> {
  const options = {
    host,
    servername: SHOP_NAME,
    headers: { host: SHOP_NAME },
    method: 'POST',
    path: `/orders?id=${id}`,
  };
  return new Promise((resolve) => {
    send({ ...options, signal: AbortSignal.timeout(5000) }, (answer) =>
      resolve(answer.resume().statusCode === 200 ? String(answer.headers['x-region']) : undefined),
    )
      .on('error', () => resolve(undefined))
      .end();
  });
}
