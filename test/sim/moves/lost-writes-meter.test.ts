import { expect, test } from 'vitest';
import { LostWritesMeter } from '../../../sandbox/browser/lost-writes.ts';
import { Users } from '../../../sandbox/browser/users.ts';
import { HOME } from '../../../sandbox/rehearsal/actions.ts';
import { listLostSpans } from '../../../sandbox/rehearsal/measure.ts';
import { total_ms } from '../../../sandbox/rehearsal/spans.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { setStage } from '../world.ts';

test('of a home that is restored during the failover, only the writes that users made count as lost', async () => {
  const stage = await setStage('lost-writes-meter');
  const { world } = stage;
  const meter = new LostWritesMeter(world);
  const getMove = () => world.operation(world.operationIds().at(-1) ?? '');
  const answers = { 'To confirm': 'us-west-2', 'Why?': 'home is lost', 'Number [1]': '1', 'Type yes': 'yes' };
  const type = (id: string, line: string) =>
    stage.play(() => new TerminalUser(world, stage.config.people[id]?.aws?.[0] ?? '').type(line, { answers }));

  await stage.pass(10);
  world.lose(HOME);
  await stage.pass(60);
  await type('ana', 'promote shop');
  await stage.pass(10);
  await type('bo', 'approve shop');
  await stage.until(() => getMove()?.noReturn !== undefined);
  await stage.pass(30);
  world.wake(HOME);
  const restored_ms = world.clock.now_ms();
  await stage.until(() => getMove()?.ended !== undefined);

  const shop = world.applications.find(({ name }) => name === 'shop') ?? expect.unreachable();
  const lost = meter.measure(shop, 'shop');
  const spans = listLostSpans(shop, 'shop');
  const lag_ms = total_ms(spans.filter(({ to_ms }) => to_ms <= restored_ms));
  const writable = spans.filter(({ to_ms }) => to_ms > restored_ms);
  const served = new Users(world, shop)
    .samples()
    .filter(({ at_ms, served }) => served > 0 && writable.some((span) => span.from_ms <= at_ms && at_ms < span.to_ms));

  expect(total_ms(writable)).toBeGreaterThan(60_000);
  // The chart samples at other instants of a second.
  expect(Math.abs(lost.users_ms - lag_ms - served.length * 1_000)).toBeLessThanOrEqual(2_000);
});
