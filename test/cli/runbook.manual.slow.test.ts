import { describe, expect, test } from 'vitest';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { renderRunbookPage } from '../../core/runbook/instructions.ts';
import { hasCli } from '../sim/aws-terminal.ts';
import { keepAwsLoaded } from '../warm-aws.ts';
import { writeManualShop } from './manual-shop.ts';
import { type Answers, play, shop } from './runbook-answers.ts';
import { hasDig } from './runbook-dig.ts';
import { openTerminal } from './runbook-terminal.ts';

keepAwsLoaded();

const [HOME_TARGET, STANDBY_TARGET] = [shop.traffic.home.target, shop.traffic.standby.target];
const { regionHeader: _, ...verify } = shop.verify;
const STATELESS: ApplicationConfig = {
  ...shop,
  mode: 'observe',
  database: { kind: 'none' },
  verify,
  traffic: {
    strategy: 'manual',
    record: 'shop.example.com',
    names: ['www.example.com'],
    home: { target: HOME_TARGET },
    standby: { target: STANDBY_TARGET },
  },
};
const PROXY: Answers = {
  curl: '200',
  dig: '192.0.2.1',
  [`dig.${HOME_TARGET}`]: '198.51.100.10',
  [`dig.${STANDBY_TARGET}`]: '203.0.113.10',
};
/** As with a gateway, the address is none of those that a lookup of the target gives. */
const toCname = (target: string): string => `${target}.\n192.0.2.7\n`;

test('the page names all names and both targets in one line', () => {
  expect(renderRunbookPage('shop', STATELESS)).toMatch(
    new RegExp(`shop.example.com.*www.example.com.*${STANDBY_TARGET}.*way home.*${HOME_TARGET}`),
  );
});

describe.each([
  ['promote-dr.sh', ['switchover'], 'shop', 'home', 'standby'],
  ['failback.sh', [], 'shop', 'standby', 'home'],
  ['force-home.sh', ['failover'], 'us-east-1', 'standby', 'home'],
] as const)('%s', (script, args, word, from, to) => {
  const [oldTarget, newTarget] = [shop.traffic[from].target, shop.traffic[to].target];
  const all = `ready\n${word}\nchanged`;
  const run = (typed: string, answers: Answers = {}, app = STATELESS) =>
    play(script, args, typed, { ...PROXY, ...answers }, app);

  test('it changes nothing until people have signed in', () => {
    expect(run('no')).toMatchObject({ code: 1, changes: [], said: expect.stringContaining('Sign in at your DNS') });
  });

  test('behind a proxy, it does not take a person’s word for an observation', () => {
    const { code, said } = run(all);
    expect(said).toContain(`point shop.example.com, www.example.com at ${newTarget} now`);
    expect(said).not.toContain('DONE');
    expect([code, said]).toEqual([0, expect.stringContaining(`== NOT CONFIRMED that users reach ${shop[to]}`)]);
    expect(run(all, { curl: '502' })).toMatchObject({ code: 1, said: expect.stringContaining('NOT SEEN to reach') });
  });

  test('it goes on if the proxy withholds the region header', () => {
    const withHeader = { ...STATELESS, verify: { ...verify, regionHeader: 'x-region' } };
    expect(run(all, {}, withHeader)).toMatchObject({ code: 0, said: expect.stringContaining('== NOT CONFIRMED') });
  });

  test('it fails if one name still has the old target', () => {
    const answers = { dig: toCname(newTarget), 'dig.www.example.com': toCname(oldTarget) };
    expect(run(all, answers)).toMatchObject({
      code: 1,
      said: expect.stringContaining('www.example.com must point to'),
    });
  });

  test('it asks nothing about DNS once a CNAME or the header shows the change', () => {
    const done = { code: 0, said: expect.stringContaining('== DONE') };
    const withHeader = { ...STATELESS, verify: { ...verify, regionHeader: 'x-region' } };
    expect(run(word, { dig: toCname(newTarget) })).toMatchObject(done);
    expect(run(word, { curl: `x-region: ${shop[to]}\n200` }, withHeader)).toMatchObject(done);
  });
});

test.each(['fence', 'idle'])('behind a proxy, %s acts only after people have looked at the record', (action) => {
  const run = (typed: string, answers = PROXY) => play('promote-dr.sh', [action], typed, answers, STATELESS).changes;
  expect(run('no')).toEqual([]);
  expect(run('us-east-1', { ...PROXY, dig: toCname(HOME_TARGET) })).toEqual([]);
  expect(run('us-east-1')).toContain('update-service us-east-1');
});

test.runIf(hasCli && hasDig)(
  'the scripts leave a lost home and return, each in a second run after an interruption',
  async () => {
    const { world, app, run, state, pass } = await openTerminal(writeManualShop());
    const move = async (script: string, word: string, region: string): Promise<void> => {
      expect(await run(script, [], ['ready', word])).toEqual({
        code: 1,
        said: expect.stringContaining('changed was not typed'),
      });
      expect(state().users).not.toBe(region);
      world.switchStandIns.foreignNames.set(app.traffic.record, { region });
      world.touch();
      await pass(300);
      expect(await run(script, [], [word])).toEqual({
        code: 0,
        said: expect.stringMatching(/a write was taken.*== DONE/s),
      });
      expect(state()).toMatchObject({ writer: region, users: region });
    };
    world.lose(app.home);
    await move('promote-dr.sh', app.standby, app.standby);
    world.wake(app.home);
    await pass(3_600);
    await move('failback.sh', 'shop', app.home);
  },
  240_000,
);
