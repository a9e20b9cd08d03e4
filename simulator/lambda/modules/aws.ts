import { EventEmitter } from 'node:events';
import { UUID_DRAWS } from '../../random.ts';
import { type DirectAnswer, type DirectCall, NetworkFailure } from '../../wire.ts';
import type { Connection } from '../port.ts';
import { type AgentRequest, type RequestAgent, UNPOOLED } from './connections.ts';
import { type Inside, systemError } from './inside.ts';

/** The module that the SDK's stand-in (../direct/client.ts) gets from `require('simulator:aws')`. */
export interface AwsModule {
  /**
   * Makes one attempt at a call. Invokes one of `reply`'s callbacks once, or none if the environment has died. Returns
   * a function that aborts the attempt.
   */
  attempt(call: Omit<DirectCall, 'signal'>, agent: RequestAgent, reply: AttemptReply): () => void;
  /** Draws the value of the header `amz-sdk-invocation-id`, as the SDK does. */
  invocationId(): void;
  /** Generates a random idempotency token. */
  idempotencyToken(): string;
}

interface AttemptReply {
  readonly answer: (answer: DirectAnswer) => void;
  readonly fail: (error: Error) => void;
}

/** `node:https` needs so many turns to connect and to send; what another module sends meanwhile leaves first. */
const TURNS = 3;

export function awsModule(inside: Inside): AwsModule {
  const { random } = inside;
  return {
    attempt: (call, agent, reply) => attempt(inside, call, agent, reply),
    invocationId: () => random.skip(UUID_DRAWS),
    idempotencyToken: () => random.uuid(),
  };
}

function attempt(
  inside: Inside,
  call: Omit<DirectCall, 'signal'>,
  agent: RequestAgent,
  reply: AttemptReply,
): () => void {
  let ended = false;
  let connection = UNPOOLED;
  let giveUp = (): void => undefined;
  const end = (tell?: () => void): void => {
    if (ended) return;
    ended = true;
    giveUp();
    request.emit('close');
    tell?.();
  };
  const request: AgentRequest = Object.assign(new EventEmitter(), {
    useConnection: (given: Connection) => {
      connection = given;
    },
    destroy: (error = systemError(inside, 'ECONNRESET', 'socket hang up')) => end(() => reply.fail(error)),
  });
  const fail = (error: unknown): void => {
    const message = error instanceof Error ? error.message : String(error);
    request.destroy(systemError(inside, error instanceof NetworkFailure ? error.code : 'ECONNRESET', message));
  };
  agent.addRequest(request, { host: `${call.service} ${call.region}` });
  afterTurns(TURNS, () => {
    if (ended || inside.gate.dead) return;
    giveUp = inside.port.call(call, connection, { answer: (answer) => end(() => reply.answer(answer)), fail });
  });
  return () => end();
}

function afterTurns(turns: number, fn: () => void): void {
  if (turns === 0) fn();
  else process.nextTick(() => afterTurns(turns - 1, fn));
}
