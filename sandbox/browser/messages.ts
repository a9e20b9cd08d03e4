import * as v from 'valibot';
import { SPEEDS } from './drive.ts';

/** A server-sent event to a window: the changes since the last one. The first event contains everything. */
export interface Update {
  /** The log has these messages and no others. */
  readonly isWhole?: true;
  readonly messages?: readonly MessageUpdate[];
  /** Escaped HTML, by the id of the element that it fills. */
  readonly parts?: Readonly<Record<string, string>>;
  /** The new query of the window's address: `?as=bo&scenario=planned&seed=1`. */
  readonly address?: string;
  /** Why this window gets no more updates. */
  readonly ended?: string;
}

export interface MessageUpdate {
  readonly ts: string;
  /** The first message of its thread. */
  readonly thread?: string;
  /** The channel shows this reply as well. */
  readonly isLoud?: true;
  /** Missing if the message was deleted. */
  readonly html?: string;
}

const Words = v.pipe(v.string(), v.maxLength(4_000));
const Seed = v.pipe(v.string(), v.regex(/^\d{1,9}$/));

/** A request of a window. It contains ids and typed text, never blocks or the values of buttons. */
export const Act = v.variant('do', [
  v.strictObject({ do: v.literal('say'), as: Words, line: Words }),
  /** `nth`: of the buttons with this action id in the message. Without `ts`, in the open dialog or else the Home tab. */
  v.strictObject({ do: v.literal('press'), as: Words, action: Words, nth: v.number(), ts: v.optional(Words) }),
  v.strictObject({ do: v.literal('home'), as: Words }),
  v.strictObject({ do: v.literal('submit'), as: Words, fields: v.record(Words, Words) }),
  v.strictObject({ do: v.literal('close'), as: Words }),
  v.strictObject({ do: v.literal('speed'), speed: v.picklist(SPEEDS) }),
  v.strictObject({ do: v.literal('break'), what: Words, isOn: v.boolean() }),
  /** `isWatched`: scripted people act as well. */
  v.strictObject({ do: v.literal('play'), scenario: Words, seed: Seed, isWatched: v.boolean() }),
]);
export type Act = v.InferOutput<typeof Act>;
