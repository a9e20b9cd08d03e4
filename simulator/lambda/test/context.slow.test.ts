import { describe, expect, it } from 'vitest';
import { loadConfigOrExample, loadScenarioDeployment } from '../../../cli/artifacts.ts';
import { PROMOTE_SCENARIOS } from '../../../sandbox/rehearsal/scenarios.ts';
import { rehearseOrThrow } from '../../../test/sim/rehearsed.ts';
import { bundleOf } from '../bundle.ts';
import type { Context } from '../context.ts';
import { handler } from './function-world.ts';
import { createWorld, REGION } from './world.ts';

describe('execution environments that share a bundle', () => {
  const source = handler(
    `calls += 1; globalThis.left = (globalThis.left ?? 0) + 1; process.on('gone', () => undefined);
     const start = Date.now(); await new Promise((resolve) => setTimeout(resolve, event.wait_ms));
     const format = new Intl.DateTimeFormat('en-GB', { timeZone: 'UTC', timeStyle: 'medium' }).format();
     return { calls, left: globalThis.left, listeners: process.listenerCount('gone'), name: process.env.NAME,
       spent_ms: Date.now() - start, isNow: format === new Date().toISOString().slice(11, 19), random: Math.random() };`,
    'let calls = 0;',
  );

  it('concurrent execution environments of one bundle share no mutable state', async () => {
    const world = createWorld();
    for (const name of ['one', 'other']) world.define(name, source, { environment: { NAME: name } });
    const invoked = ['one', 'one', 'other'].map((name, index) =>
      world.lambda.invoke(REGION, name, { wait_ms: 6_000 * (index + 1) }),
    );
    const answers = (await world.until(Promise.all(invoked))).map(({ payload }) => JSON.parse(payload));
    expect(answers).toMatchObject([
      { calls: 1, left: 1, listeners: 1, name: 'one', spent_ms: 6_000, isNow: true },
      { calls: 1, left: 1, listeners: 1, name: 'one', spent_ms: 12_000, isNow: true },
      { calls: 1, left: 1, listeners: 1, name: 'other', spent_ms: 18_000, isNow: true },
    ]);
    expect(new Set(answers.map(({ random }) => random)).size).toBe(3);
  });

  it('code created with `new Function` cannot read the host’s time or randomness', async () => {
    const world = createWorld();
    world.define('f', handler('return new Function(event.code)()'));
    for (const code of [
      'return Date.now()',
      'return new Date()',
      'return Math.random()',
      'return Intl.DateTimeFormat()',
    ])
      expect(await world.call('f', { code }), code).toMatchObject({ error: true });
    expect((await world.call('f', { code: 'return [1, 2].map((one) => one + 1)' })).value).toEqual([2, 3]);
  });

  it('a function returns the same result for a seed, regardless of earlier runs', async () => {
    const answers: unknown[] = [];
    for (const seed of ['a', 'b', 'a']) {
      const world = createWorld(undefined, seed);
      world.define('f', source);
      answers.push((await world.call('f', { wait_ms: 1000 })).value);
    }
    expect(answers[2]).toEqual(answers[0]);
    expect(answers[1]).not.toEqual(answers[0]);
  });
});

/** Every built-in object that can be reached from the global one, with what it has. */
function builtIns({ global, Date: date, Intl: intl, Math: math }: Context): Record<string, string> {
  const seen = new Set<unknown>([global]);
  const found: Record<string, string> = { globals: Reflect.ownKeys(global).map(String).sort().join() };
  const look = (path: string, value: unknown): void => {
    if ((typeof value !== 'object' && typeof value !== 'function') || value === null || seen.has(value)) return;
    seen.add(value);
    const own = Object.getOwnPropertyDescriptors(value) as Record<PropertyKey, PropertyDescriptor>;
    const says = Reflect.ownKeys(own).map((key) => {
      const { value: held, get, set, ...flags } = own[key] ?? {};
      const text = typeof held === 'object' ? '' : String(held);
      return `${String(key)} ${JSON.stringify(flags)} ${text} ${String(get)} ${String(set)}`;
    });
    found[path] = says.join('\n');
    for (const key of Reflect.ownKeys(own)) look(`${path}.${String(key)}`, own[key]?.value);
    look(`${path}.__proto__`, Object.getPrototypeOf(value));
  };
  for (const name of STANDARD) look(name, global[name]);
  for (const [name, own] of Object.entries({ date, intl, math })) look(name, own);
  return found;
}

/** The context's own; all else is an environment's, or the host's. */
const STANDARD = [
  'Object',
  'Function',
  'Array',
  'String',
  'Number',
  'Boolean',
  'Symbol',
  'BigInt',
  'Promise',
  'Proxy',
  'Reflect',
  'RegExp',
  'Map',
  'Set',
  'WeakMap',
  'WeakSet',
  'WeakRef',
  'FinalizationRegistry',
  'Error',
  'TypeError',
  'RangeError',
  'SyntaxError',
  'AggregateError',
  'JSON',
  'Iterator',
  'Atomics',
];

describe('Muster’s bundles', () => {
  it.each(['direct', 'wire'] as const)(
    'Muster’s bundles do not modify JavaScript’s built-in objects (%s)',
    async (way) => {
      const untouched = builtIns(bundleOf({ source: '', handler: 'index.handler' }).compile().context);
      expect(Object.keys(untouched).length).toBeGreaterThan(500);
      const scenario = PROMOTE_SCENARIOS.find(({ name }) => name === 'home-region-lost');
      if (scenario === undefined) throw new Error('the scenario is gone');
      const { world } = await rehearseOrThrow({
        scenario,
        seed: '1',
        ...(await loadScenarioDeployment(await loadConfigOrExample(), scenario, way)),
      });
      const used = new Set(world.lambda.logs.map(({ functionName }) => functionName));
      expect(used.size).toBeGreaterThan(15);
      for (const name of used) {
        const { bundle } = world.lambda.find(world.deployment.region, name) ?? {};
        expect(bundle && builtIns(bundle.compile().context), name).toEqual(untouched);
      }
    },
  );

  it('the check of built-in objects detects a modified Array.prototype', async () => {
    const world = createWorld();
    const source = handler('Array.prototype.last = function () { return this[this.length - 1]; }; return [1].last();');
    world.define('f', source);
    expect((await world.call('f')).value).toBe(1);
    const untouched = builtIns(bundleOf({ source: '', handler: 'index.handler' }).compile().context);
    expect(builtIns(bundleOf({ source, handler: 'index.handler' }).compile().context)).not.toEqual(untouched);
  });
});
