import { describe, expect, test } from 'vitest';
import type { LedgerEvent } from '../../../../core/events/events.ts';
import { serializeEvent } from '../../../../core/ledger/chain.ts';
import { listSources } from '../../../contract/sources.ts';
import { endedPromote, requestedPromote, runningPromote } from '../../../core/messages-world.ts';
import { HOME, STANDBY } from '../../world/bare-world.ts';
import { caught, ID, OTHER, planOf, Stage, shown, WEB } from './stage.ts';

const FAILOVER = planOf('failover');

/** Sound histories up to the call, and changes that people other than Muster may make. */
describe('valid histories', () => {
  const sound: readonly (readonly [string, (stage: Stage) => Promise<unknown> | unknown])[] = [
    ['a failover that two people approved', (stage) => stage.approved(FAILOVER).failover()],
    [
      'traffic that follows the writer',
      async (stage) => {
        await stage.approved(FAILOVER).failover();
        await stage.bare.pass(1_800);
        expect(stage.bare.shop.writerRegion()).toBe(STANDBY);
        await stage.acting('switch-traffic').lead('switch-traffic');
      },
    ],
    [
      'an operation that follows another one',
      (stage) => {
        stage.drafted(FAILOVER).locked().op('operation-ended', { outcome: 'declined', why: 'no' });
        stage.drafted(FAILOVER, OTHER).locked(OTHER);
      },
    ],
    [
      'a person in the console',
      (stage) =>
        stage.bare.play(
          stage.world.endpoint.invoke(
            STANDBY,
            's3',
            'PutObject',
            { ...stage.flag(), Body: Buffer.from('by hand') },
            { name: 'person:ana', region: undefined },
          ),
        ),
    ],
    ['messages that go forward', (stage) => shown(stage, requestedPromote(), runningPromote(), endedPromote())],
  ];
  test.each(sound)('no rule reports a violation for: %s', async (_, play) => {
    const stage = new Stage();
    await play(stage);
    expect(stage.violations()).toEqual([]);
  });
});

const started = { type: 'step-started', by: 'muster', data: { step: 'verify', region: STANDBY } } as const;

const again = (operation: string) =>
  ({ type: 'operation-started', by: 'ana', data: { operation, by: 'ana' } }) as const;
const key = (stage: Stage) => ({ stream: { S: stage.world.streams.app('shop') }, seq: { N: '1' } });

caught('ledger-whole', [
  [
    'a gap in a stream',
    (s) => s.locked().append(s.world.streams.app('shop'), again(OTHER), (item) => ({ ...item, seq: 3 })),
    /follows 1/,
  ],
  [
    'an event that is not tied to the one before',
    (s) =>
      s.locked().append(s.world.streams.app('shop'), again(OTHER), (item) => {
        const event = { ...(JSON.parse(item.body) as LedgerEvent), prev: 'nothing' };
        return { ...item, body: serializeEvent(event), mac: s.sign(serializeEvent(event)) };
      }),
    /is not tied to the event before it/,
  ],
  [
    'an event that another key signed',
    (s) => s.append(s.world.streams.app('shop'), again(ID), (item) => ({ ...item, mac: 'x'.repeat(43) })),
    /was not signed with the ledger's key/,
  ],
  [
    'an event in a stream that is not its own',
    (s) => s.append(s.world.streams.vote(ID), started),
    /vote# has no event type step-started/,
  ],
  [
    'an unknown type of event',
    (s) => s.append(s.world.streams.op(ID), { ...started, type: 'made-up' as 'step-started' }),
    /has no event type made-up/,
  ],
  [
    'an event that was changed',
    (s) => s.locked().world.deployment.table.put({ ...key(s), body: { S: '{}' } }),
    /was changed/,
  ],
  ['an event that was removed', (s) => s.locked().world.deployment.table.delete(key(s)), /was removed/],
]);

caught('one-holder', [
  [
    'a lock that two hold',
    (s) => s.drafted(FAILOVER).locked().drafted(FAILOVER, OTHER).locked(OTHER),
    /took the lock while .* owns it/,
  ],
  [
    'a step without the lock',
    (s) => s.drafted(FAILOVER).op('step-started', { step: 'prewarm', region: STANDBY }),
    /while no operation owns the lock/,
  ],
  [
    'a step of an operation that lost the lock',
    (s) => {
      s.drafted(FAILOVER).locked().op('operation-ended', { outcome: 'failed', why: 'dead' });
      s.drafted(FAILOVER, OTHER).locked(OTHER).op('step-started', { step: 'verify', region: STANDBY });
    },
    /has ended, and muster wrote step-started/,
  ],
  [
    'a second end',
    (s) =>
      s
        .drafted(FAILOVER)
        .locked()
        .op('operation-ended', { outcome: 'failed', why: 'dead' })
        .op('operation-ended', { outcome: 'succeeded', why: 'alive' }),
    /ended twice: failed, then succeeded/,
  ],
  [
    'an approval after the end',
    (s) =>
      s.asked(FAILOVER).op('operation-ended', { outcome: 'expired', why: 'no answer' }).vote('bo', 'U0BO', FAILOVER),
    /the vote approve of bo was accepted/,
  ],
  [
    'a change that the ledger does not have',
    (s) => s.approved(FAILOVER).call('step-scale-out', STANDBY, 'ecs', 'UpdateService', WEB),
    /no step-acting of it/,
  ],
  [
    'a change after the end',
    (s) => {
      s.asked(FAILOVER).acting('verify').op('operation-ended', { outcome: 'failed', why: 'dead' });
      return s.call('step-verify', HOME, 'ecs', 'UpdateService', WEB);
    },
    /and no operation runs/,
  ],
  [
    'a change by a function that changes nothing',
    (s) => s.approved(FAILOVER).call('notify', STANDBY, 'ecs', 'UpdateService', WEB),
    /only steps and the reconciler change an application/,
  ],
]);

describe('allowed violations', () => {
  test('a scenario can allow one invariant violation while others are still reported', () => {
    const allowed = { rule: 'ledger-whole', says: /was not signed with the ledger's key$/, why: 'a test' } as const;
    const stage = new Stage({}, [allowed]);
    expect(stage.unused()).toEqual([allowed]);
    stage.append(stage.world.streams.app('shop'), again(ID), (item) => ({ ...item, mac: 'x'.repeat(43) }));
    expect(stage.violations()).toEqual([]);
    expect(stage.unused()).toEqual([]);
    stage.drafted(FAILOVER).locked();
    expect(stage.violations().join()).toContain('took the lock twice');
  });
});

test('every test that runs a simulation also checks the invariants', () => {
  const plays = (pattern: RegExp): string[] =>
    listSources()
      .filter(({ path, text }) => /^test\/(sim|infra)\//.test(path) && pattern.test(text))
      .map(({ path }) => path);
  // Stories and the matrix of views check the invariants themselves. They import only the start time and the warm-up.
  expect(plays(/sandbox\/rehearsal\/rehearse\.ts'/)).toEqual([
    'test/sim/rehearsed.ts',
    'test/sim/stories/story.ts',
    'test/sim/views/stage.ts',
  ]);
  // The contract tests of the kinds move an application without an operation, so no rule of a run applies to them.
  // The rules know one pair of regions and one ledger. A long stay changes those, so it makes its own checks.
  expect(plays(/\bcreateWorld\(\{/).filter((path) => path.startsWith('test/sim/'))).toEqual([
    'test/sim/long-stay/stay.ts',
    'test/sim/stories/story.ts',
    'test/sim/unwatched-world.ts',
    'test/sim/views/stage.ts',
    'test/sim/world.ts',
  ]);
  // A story returns the rules that it broke, so no test may drop its result.
  expect(plays(/(?<!function |(= |expect\()await )\btell(Story|AcrossReleases|AfterReport)\(/)).toEqual([]);
});
