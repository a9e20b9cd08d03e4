import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type ListenerRule, MATCH_ALL_CONDITIONS, planBlockRules } from '../../../core/aws/block-rules.ts';

const host = (name: string) => [{ Field: 'host-header', HostHeaderConfig: { Values: [name] } }];
const rule = (priority: number | undefined, group: string | readonly string[], conditions: readonly object[] = []) =>
  ({ priority, targetGroups: [group].flat(), conditions, isMusterBlockRule: false }) satisfies ListenerRule;
const ours = (priority: number, conditions: readonly object[]): ListenerRule => ({
  priority,
  conditions,
  targetGroups: [],
  isMusterBlockRule: true,
});
const blocks = (...rules: readonly ListenerRule[]) => planBlockRules('L', rules, ['shop', 'shop-green']);

describe('a listener of one application', () => {
  test.each([
    ['its own', rule(undefined, 'shop')],
    ['its own, between deployments', rule(undefined, ['shop', 'shop-green'])],
  ])('blocks all paths on a listener that serves only this application: %s', (_, one) => {
    expect(blocks(one)).toEqual({
      missingRules: [{ priority: 1, conditions: MATCH_ALL_CONDITIONS }],
      blocker: undefined,
    });
  });
});

test('assumes that a listener’s only target group is the application’s if muster.yaml names none', () => {
  expect(planBlockRules('L', [rule(undefined, 'unnamed')], []).missingRules).toHaveLength(1);
  expect(blocks(rule(undefined, 'unnamed'))).toEqual({ missingRules: [], blocker: expect.any(String) });
});

describe('a listener that is shared with other applications', () => {
  test('adds a block rule directly before each of the application’s rules on a shared listener', () => {
    const rules = [
      rule(5, 'blog', host('blog')),
      rule(20, 'shop', host('shop')),
      rule(30, 'shop-green', host('new.shop')),
      rule(undefined, 'blog'),
    ];
    const wanted = [
      { priority: 19, conditions: host('shop') },
      { priority: 29, conditions: host('new.shop') },
    ];
    expect(blocks(...rules)).toEqual({ missingRules: wanted, blocker: undefined });
    const [first = ours(1, [])] = wanted.map(({ priority, conditions }) => ours(priority, conditions));
    expect(blocks(...rules, first).missingRules).toEqual(wanted.slice(1));
  });

  test('adds the block rule last if the application is the listener’s default action', () => {
    const rules = [rule(5, 'blog', host('blog')), rule(undefined, 'shop')];
    expect(blocks(...rules)).toEqual({
      missingRules: [{ priority: 6, conditions: MATCH_ALL_CONDITIONS }],
      blocker: undefined,
    });
    expect(blocks(...rules, ours(6, MATCH_ALL_CONDITIONS))).toEqual({ missingRules: [], blocker: undefined });
  });

  test.each([
    [
      'the application’s rule has priority 1',
      [rule(1, 'shop', host('shop')), rule(undefined, 'blog')],
      /no free priority before its rule 1/,
    ],
    [
      'the priority before the application’s rule is taken',
      [rule(4, 'blog'), rule(5, 'shop', host('shop'))],
      /no free priority before its rule 5/,
    ],
    [
      'one rule forwards to two applications',
      [rule(5, ['shop', 'blog'])],
      /rule 5 of listener L forwards to other applications too/,
    ],
    ['none of its groups is known', [rule(5, 'blog'), rule(undefined, 'wiki')], /name them in services/],
  ])('adds no block rule to a shared listener when %s', (_, rules, why) => {
    expect(blocks(...rules)).toEqual({ missingRules: [], blocker: expect.stringMatching(why) });
  });
});

describe('other applications in muster.yaml on the same listener', () => {
  const neighbours = new Map([
    ['blog', 'blog'],
    ['both', 'blog'],
  ]);
  test.each([
    ['share a rule with it', [rule(5, ['shop', 'blog'])], /forwards to blog too: split it/],
    ['have the listener for themselves', [rule(undefined, 'blog')], /forwards to blog, and none of its target groups/],
    ['share its only target group', [rule(undefined, 'both')], /target group both of listener L also serves blog/],
    ['share one of its target groups', [rule(5, 'shop'), rule(undefined, 'both')], /also serves blog: give each/],
  ])('refuses to block an application’s listener when other applications %s', (_, rules, why) => {
    expect(planBlockRules('L', rules, ['shop', 'both'], neighbours)).toEqual({
      missingRules: [],
      blocker: expect.stringMatching(why),
    });
  });
});

test('adds the block rules for consecutive listener rules before the first of them', () => {
  const rules = [rule(4, 'blog'), rule(10, 'shop', host('a')), rule(11, 'shop', host('b')), rule(undefined, 'blog')];
  expect(blocks(...rules)).toEqual({
    missingRules: [
      { priority: 9, conditions: host('a') },
      { priority: 8, conditions: host('b') },
    ],
    blocker: undefined,
  });
});

test('applications on a shared listener never choose the same block rule priority', () => {
  const owner = fc.constantFrom('shop', 'blog', 'wiki');
  const entries = fc.uniqueArray(fc.tuple(fc.integer({ min: 1, max: 20 }), owner), { selector: ([at]) => at });
  fc.assert(
    fc.property(entries, owner, (drawn, last) => {
      const rules = [...drawn.map(([at, group]) => rule(at, group, host(`${at}`))), rule(undefined, last)];
      const chosen = ['shop', 'blog', 'wiki'].flatMap((group) => planBlockRules('L', rules, [group]).missingRules);
      expect(new Set(chosen.map(({ priority }) => priority)).size).toBe(chosen.length);
    }),
  );
});
