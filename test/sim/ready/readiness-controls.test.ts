import { expect, test } from 'vitest';
import { STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { byControls } from '../../../sandbox/rehearsal/scenarios/arc.ts';
import { listStreamEvents, setStage } from '../world.ts';

test('readiness reports a finding if no ARC cluster endpoint responds', async () => {
  const { world, play } = await setStage('readiness-controls', byControls);
  const found = async (): Promise<readonly string[]> => {
    await play(() => world.lambda.invoke(STANDBY, 'muster-readiness', {}));
    const newest = listStreamEvents(world, world.streams.ready('shop')).at(-1);
    if (newest?.type !== 'readiness-changed') throw new Error('the check wrote nothing');
    return newest.data.state.findings.filter(({ checks }) => checks.includes('routing-controls')).map(({ id }) => id);
  };
  expect(await found()).toEqual([]);
  const asked = world.calls.filter(({ service }) => service === 'route53-recovery-cluster');
  expect(new Set(asked.map(({ region }) => region)).size).toBe(5);
  world.rules.push(({ service }) =>
    service === 'route53-recovery-cluster' ? { kind: 'hang', latency_ms: 0 } : undefined,
  );
  expect(await found()).toEqual(['no-endpoint']);
});
