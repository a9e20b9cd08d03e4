import { define } from '../context.ts';
import { fetchOf } from './fetch.ts';
import type { Inside } from './inside.ts';
import { refusal } from './refuse.ts';
import { modulesOf } from './require.ts';
import { timeOf } from './time.ts';
import { abortSignal } from './timers.ts';

/** Globals that only compute: the host's own classes and functions. */
const PURE = [
  'AbortController',
  'Buffer',
  'ByteLengthQueuingStrategy',
  'CountQueuingStrategy',
  'CryptoKey',
  'CustomEvent',
  'DOMException',
  'Event',
  'EventTarget',
  'FormData',
  'Headers',
  'ReadableByteStreamController',
  'ReadableStream',
  'ReadableStreamBYOBReader',
  'ReadableStreamBYOBRequest',
  'ReadableStreamDefaultController',
  'ReadableStreamDefaultReader',
  'Request',
  'Response',
  'TextDecoder',
  'TextDecoderStream',
  'TextEncoder',
  'TextEncoderStream',
  'TransformStream',
  'TransformStreamDefaultController',
  'URL',
  'URLPattern',
  'URLSearchParams',
  'WritableStream',
  'WritableStreamDefaultController',
  'WritableStreamDefaultWriter',
  'atob',
  'btoa',
  'structuredClone',
] as const;

/** These would reach the network, other threads or the disk past the simulator. */
const REFUSED = [
  'BroadcastChannel',
  'CompressionStream',
  'DecompressionStream',
  'EventSource',
  'MessageChannel',
  'MessagePort',
  'WebSocket',
  'Storage',
] as const;

/** The globals that each environment has for itself. Environments with the same code share all other globals. */
export const OWN = [
  'AbortSignal',
  'Blob',
  'Date',
  'File',
  'Intl',
  'Math',
  'clearImmediate',
  'clearInterval',
  'clearTimeout',
  'console',
  'crypto',
  'fetch',
  'global',
  'globalThis',
  'navigator',
  'performance',
  'process',
  'queueMicrotask',
  'setImmediate',
  'setInterval',
  'setTimeout',
] as const;

/** Fills the global object of a context. */
export function installGlobals(global: object): void {
  const host = globalThis as unknown as Record<string, unknown>;
  for (const name of PURE) if (host[name] !== undefined) define(global, name, host[name]);
  for (const name of REFUSED) define(global, name, refusal(name));
  // Only code that is made of a text while it runs sees these. Their time and randomness are the host's.
  for (const name of ['Date', 'Intl', 'Math']) define(global, name, refusal(`${name} in new Function or eval`));
}

/** The environment's own globals, in the order of `OWN`, and the `require` of its one module. */
export function globalsOf(inside: Inside): {
  readonly own: readonly unknown[];
  readonly require: (id: string) => unknown;
} {
  const modules = modulesOf(inside);
  const { promises: _, ...timers } = modules.timers;
  const global = Object.create(inside.context.global) as object;
  const values: Readonly<Record<(typeof OWN)[number], unknown>> = {
    ...timers,
    ...modules.blobs,
    ...timeOf(inside),
    AbortSignal: abortSignal(inside),
    console: modules.console,
    crypto: modules.webcrypto,
    fetch: fetchOf(inside),
    global,
    globalThis: global,
    navigator: NAVIGATOR,
    performance: modules.performance,
    process: modules.process,
    queueMicrotask: (fn: () => void) => queueMicrotask(() => inside.gate.deliver(fn)),
  };
  for (const name of OWN) define(global, name, values[name]);
  return { own: OWN.map((name) => values[name]), require: modules.require };
}

const NAVIGATOR = {
  hardwareConcurrency: 2,
  language: 'en-US',
  languages: ['en-US'],
  platform: 'linux',
  userAgent: 'Node.js/24',
};
