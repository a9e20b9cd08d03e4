/**
 * The number of microtask turns that the real SDK takes to send a request, as measured
 * (simulator/lambda/test/direct-turns.slow.test.ts checks the figures). Simultaneous requests are sent in the order of
 * their turns, and each draws its random latency when sent. The SDK's stand-in waits the same number of turns, so that
 * a seed gives the same run with and without the SDK.
 */
export interface Turns {
  readonly call: number;
  /** The turns for a client's first call. Later calls wait until the first has been sent. */
  readonly first: number;
  /** The turn at which a call asks the credential provider, which may add a delay of its own. */
  readonly asked: number;
}

/** By whose credentials the client signs: the function's own, or those that a provider gives. */
interface ByCredentials {
  readonly own: Turns;
  readonly given: Turns;
}

/** Additional turns for the first call of a function's environment. */
export const FIRST_OF_ENVIRONMENT = 11;

/**
 * Additional turns to derive a signing key, once per service, region, access key and day (`getSigningKey` of
 * @smithy/signature-v4).
 */
export const NEW_KEY = 3;

const turns = (call: number, first: number, callGiven: number, firstGiven: number, asked = 15): ByCredentials => ({
  own: { call, first, asked: 0 },
  given: { call: callGiven, first: firstGiven, asked },
});

const USUAL = turns(56, 137, 58, 136);

/** By service, or by service and operation. */
const OTHERS: Readonly<Record<string, ByCredentials>> = {
  dynamodb: turns(65, 157, 68, 157),
  eventbridge: turns(70, 151, 72, 150, 48),
  iam: turns(55, 136, 57, 135),
  'route-53': turns(55, 136, 57, 135),
  s3: turns(93, 194, 95, 193, 79),
  's3 PutObject': turns(97, 220, 99, 219, 79),
  sts: turns(72, 153, 74, 152, 49),
};

/**
 * Returns an operation's microtask turns. A `bodyless` request (GET, HEAD, DELETE) takes one turn less, because the SDK
 * does not await its body's length.
 */
export function turnsOf(service: string, operation: string, bodyless: boolean, own: boolean): Turns {
  const known = OTHERS[`${service} ${operation}`] ?? OTHERS[service] ?? USUAL;
  const { call, first, asked } = own ? known.own : known.given;
  return bodyless ? { call: call - 1, first: first - 1, asked } : { call, first, asked };
}

export async function pass(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn += 1) await undefined;
}
