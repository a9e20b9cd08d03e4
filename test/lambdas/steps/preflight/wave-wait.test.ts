import { expect, test } from 'vitest';
import type { NewEvent } from '../../../../core/events/events.ts';
import { withWaveWait } from '../../../../lambdas/steps/preflight/wave-wait.ts';
import { prepareWave, toId, type WaveWorld } from '../../wave-world.ts';

/** Runs `preflight` of a member once. Its own checks lead to `decision`. Returns what it does, and whether it checked. */
async function run(wave: WaveWorld, name: string, decision: object = { do: 'ask', plan: wave.get(name).plan }) {
  let isChecked = false;
  const step = withWaveWait({ observe: async () => (isChecked = true), decide: () => decision } as never);
  const context = { ledger: wave.ledger, now_ms: Date.now(), operation: wave.get(name) } as never;
  const observation = await step.observe(context);
  for (const event of step.listEventsToRecord?.(observation, context) ?? [])
    wave.ledger.put(wave.ledger.op(toId(name)), event as NewEvent);
  return `${isChecked ? 'check, ' : ''}${step.decide(observation, context).do}`;
}

test('a ready member waits for the others without checks, and checks home again before it asks', async () => {
  const wave = prepareWave({ shop: {}, blog: {} });
  expect([await run(wave, 'shop'), await run(wave.pass(60), 'shop')]).toEqual(['check, wait', 'wait']);
  expect(await run(wave, 'blog')).toBe('check, ask');
  wave.askToMove('blog');
  expect([await run(wave, 'shop'), await run(wave, 'shop')]).toEqual(['wait', 'check, ask']);
  expect(wave.get('shop').notes.map(({ note }) => note.kind)).toEqual(['wave-awaited', 'wave-wait-ended']);
});

test('a member waits only once', async () => {
  const wave = prepareWave();
  await run(wave, 'shop');
  await run(wave.pass(600), 'shop');
  expect(await run(wave, 'shop')).toBe('check, ask');
});

test('a member whose checks do not pass is not ready, so the others wait for it', async () => {
  const wave = prepareWave({ shop: {}, blog: {} });
  expect(await run(wave, 'shop', { do: 'pause' })).toBe('check, pause');
  expect(await run(wave, 'blog')).toBe('check, wait');
});

test('a member with a question of its own does not wait for the wave', async () => {
  const wave = prepareWave();
  expect(await run(wave, 'shop', { do: 'ask', plan: { ...wave.get('shop').plan, forced: true } })).toBe('check, ask');
});
