import { describe, expect, test } from 'vitest';
import { known, unknown } from '../../../../core/base/observed.ts';
import { planPromote } from '../../../../core/plan/assessment/assess-plan.ts';
import { quoteFirstSentence } from '../../../../core/wording/text.ts';
import { buildTestConfig, buildTopology, getShop } from '../../fixture.ts';
import { textContaining } from '../../text-containing.ts';

describe('several record sets of one name', () => {
  const { blog } = buildTestConfig().applications;
  const several = ['a', 'b'].map((id) => ({
    name: 'blog.example.com',
    type: 'A',
    target: '192.0.2.1',
    setIdentifier: id,
    routing: 'multivalue answer',
  }));
  const ask = (change: Parameters<typeof buildTopology>[1], app = blog) =>
    app === undefined ? undefined : planPromote('blog', app, buildTopology('lost', change));

  test('the strategy `record` refuses multivalue record sets', () => {
    expect(ask({ recordSets: known(several) })).toMatchObject({
      ok: false,
      failure: { code: 'record-not-movable', sentence: expect.stringContaining('multivalue') },
    });
  });
  test.each(['failover PRIMARY', 'weight 100', 'latency us-east-2', 'geolocation', 'geoproximity', 'IP-based'])(
    'accepts record sets that point to home with the routing %s',
    (routing) => {
      const sets = several.map((set) => ({ ...set, routing, target: blog?.traffic.home.target ?? '' }));
      expect(ask({ recordSets: known(sets) })).toMatchObject({ ok: true });
    },
  );
  test('refuses record sets that point to neither configured region', () => {
    const sets = several.map((set) => ({ ...set, routing: 'weight 1', target: 'd111111abcdef8.cloudfront.net' }));
    expect(ask({ recordSets: known(sets) })).toMatchObject({
      ok: false,
      failure: { code: 'record-not-movable', sentence: textContaining('d111111abcdef8.cloudfront.net') },
    });
  });
  test('unreadable record sets add a notice without blocking the plan', () => {
    const planned = ask({ recordSets: unknown('TimeoutError') });
    expect(planned?.ok === true && planned.value.facts.notices.join()).toContain('TimeoutError');
  });
  test.each([
    ['standby', /^Route 53 already routes users to us-west-2, but Muster cannot keep them there .* up to 3 minutes\.$/],
    [
      'mixed',
      /^Some users are still sent to us-east-2, and only a health check moves them until Route 53’s API answers\./,
    ],
    ['home', /^Users cannot move until Route 53’s API in us-east-1 answers/],
  ] as const)(
    'the plan explains the effect on users when record sets are unreadable and DNS answers %s',
    (answer, says) => {
      const seen = known({ answer, addresses: [] });
      const planned = ask({ recordSets: unknown('TimeoutError'), traffic: seen });
      expect(planned?.ok === true && planned.value.facts.warnings).toContainEqual(expect.stringMatching(says));
      expect(planned?.ok === true && planned.value.facts.isDowntimeOpen).toBe(answer === 'standby' ? undefined : true);
    },
  );
  const listFirstSentences = (planned: ReturnType<typeof ask>) =>
    planned?.ok === true ? planned.value.facts.warnings?.map((warning) => quoteFirstSentence(warning, 110)) : [];
  test('the plan says that only a health check can move users when a failover pair is unreadable', () => {
    const app = blog && ({ ...blog, traffic: { ...blog.traffic, routing: 'failover' } } as typeof blog);
    expect(listFirstSentences(ask({ recordSets: unknown('TimeoutError') }, app))).toContain(
      'Only a health check can move users until Route 53’s API in us-east-1 answers',
    );
  });
  test('the plan says that Route 53 is already moving users when a failover pair gives mixed DNS answers', () => {
    const app = blog && ({ ...blog, traffic: { ...blog.traffic, routing: 'failover' } } as typeof blog);
    const planned = ask(
      { recordSets: unknown('TimeoutError'), traffic: known({ answer: 'mixed', addresses: [] }) },
      app,
    );
    expect(planned?.ok === true && planned.value.facts.warnings?.join()).toMatch(
      /Route 53 already routes users to us-west-2, .* Some resolvers still answer with us-east-2\./,
    );
    expect(planned).not.toHaveProperty('value.facts.isDowntimeOpen');
  });
  const FALLBACK = 'This plan keeps the fallback, and moves its users to us-west-2 from';
  const SHARE = 'This plan does not move users who are sent to';
  test.each([
    ['failover PRIMARY', 'failover SECONDARY', FALLBACK],
    ['weight 9', 'weight 0', FALLBACK],
    ['weight 9', 'weight 1', SHARE],
    ['weight 0', 'weight 0', SHARE],
  ])('warns once when home’s record has %s and a maintenance page’s record has %s', (own, page, effect) => {
    const set = (type: string, routing: string, target: string) => ({
      name: 'blog.example.com',
      type,
      routing,
      target,
      setIdentifier: routing,
    });
    const sets = [
      ...['A', 'AAAA'].map((type) => set(type, own, blog?.traffic.home.target ?? '')),
      set('A', page, '192.0.2.99'),
      set('AAAA', page, '2001:db8::99'),
    ];
    const sentences = listFirstSentences(ask({ recordSets: known(sets) }));
    expect(sentences?.filter((sentence) => /192\.0|db8/.test(sentence))).toEqual([
      `${effect} 192.0.2.99 and 1 more target`,
    ]);
  });
  test('refuses multivalue record sets under an application’s second name', () => {
    const app = blog && { ...blog, traffic: { ...blog.traffic, names: ['www.example.com'] } };
    const sets = [...several, ...several.map((set) => ({ ...set, name: 'www.example.com' }))];
    expect(ask({ recordSets: known(sets) }, app)).toMatchObject({
      ok: false,
      failure: { code: 'record-not-movable', sentence: textContaining('www.example.com') },
    });
  });
  test('the plan notes a simple record that points to neither region', () => {
    const cdn = { name: 'blog.example.com', type: 'A', target: 'd111111abcdef8.cloudfront.net' };
    const simple = { ...cdn, setIdentifier: undefined, routing: undefined };
    const planned = ask({ recordSets: known([simple]) });
    expect(planned?.ok === true && planned.value.facts.notices.join()).toContain(cdn.target);
    const own = { ...simple, target: 'blog-use2.elb.us-east-2.amazonaws.com' };
    const usual = ask({ recordSets: known([own]) });
    expect(usual?.ok === true && usual.value.facts.notices.join()).not.toContain(own.target);
  });
  test('refuses a configured name that has no record in the hosted zone', () => {
    const app = blog && { ...blog, traffic: { ...blog.traffic, names: ['blog.example.org'] } };
    const own = { name: 'blog.example.com', type: 'A', target: 'x', setIdentifier: undefined, routing: undefined };
    expect(ask({ recordSets: known([own]) }, app)).toMatchObject({
      ok: false,
      failure: { code: 'record-not-movable', sentence: textContaining('blog.example.org') },
    });
  });
});

describe('the traffic strategy `stop`', () => {
  const { traffic } = getShop();
  if (traffic.strategy !== 'stop') throw new Error('shop has another strategy');
  const set = (role: 'PRIMARY' | 'SECONDARY', change: object = {}) => ({
    name: traffic.record,
    type: 'A',
    target: traffic[role === 'PRIMARY' ? 'home' : 'standby'].target,
    setIdentifier: role,
    routing: `failover ${role}`,
    healthCheckId: role === 'PRIMARY' ? traffic.healthCheckId : undefined,
    ...change,
  });
  const ask = (...sets: readonly ReturnType<typeof set>[]) =>
    planPromote('shop', getShop(), buildTopology('lost', { recordSets: known(sets) }));

  test('the strategy `stop` accepts a failover pair with extra health check settings', () => {
    expect(ask(set('PRIMARY'), set('SECONDARY'))).toMatchObject({ ok: true });
    expect(ask(set('PRIMARY', { evaluatesHealth: true }), set('SECONDARY', { healthCheckId: 'x' })).ok).toBe(true);
  });
  test.each([
    [
      'an ordinary failover pair',
      [set('PRIMARY', { healthCheckId: 'plain' }), set('SECONDARY')],
      traffic.healthCheckId,
    ],
    ['weights', [set('PRIMARY', { routing: 'weight 1' }), set('SECONDARY', { routing: 'weight 0' })], 'SECONDARY'],
    ['a pair that stays at home', [set('PRIMARY'), set('SECONDARY', { target: traffic.home.target })], 'SECONDARY'],
    ['no record at all', [], traffic.record],
  ])('the strategy `stop` refuses %s, because the S3 flag would move no users', (_, sets, why) => {
    expect(ask(...sets)).toMatchObject({
      ok: false,
      failure: { code: 'record-not-movable', sentence: textContaining(why) },
    });
  });
  test('the PRIMARY record must use a calculated health check when `homeCheckId` is set', () => {
    const app = { ...getShop(), traffic: { ...traffic, homeCheckId: 'own' } };
    const plan = (healthCheckId: string) =>
      planPromote(
        'shop',
        app,
        buildTopology('lost', { recordSets: known([set('PRIMARY', { healthCheckId }), set('SECONDARY')]) }),
      );
    expect(plan('both').ok).toBe(true);
    expect(plan('own')).toMatchObject({ ok: false, failure: { sentence: textContaining('CALCULATED') } });
  });
  const listener = { arn: 'arn:listener', activeTargetGroupArn: 'arn:group', page: false };
  test.each([
    ['a PRIMARY that fails with home', true, undefined, /^Without a listener the move will pause, .* to carts\./],
    ['a listener and a PRIMARY that fails with home', true, listener, /^Muster stops all tasks/],
    ['a PRIMARY that only the flag moves', false, undefined, /^Muster stops all tasks/],
  ])('the plan explains the effect of a `writes: one-region` table with %s', (_, evaluatesHealth, configured, says) => {
    const data = [{ kind: 'dynamodb-table', name: 'carts', writes: 'one-region' } as const];
    const { listener: _own, ...app } = { ...getShop(), data };
    const recordSets = known([set('PRIMARY', { evaluatesHealth }), set('SECONDARY')]);
    const plan = planPromote(
      'shop',
      { ...app, ...(configured && { listener: configured }) },
      buildTopology('healthy', { recordSets }),
    );
    expect(plan.ok && plan.value.facts.warnings?.[0]).toMatch(says);
  });
  test('the strategy `stop` does not need the Route 53 API', () => {
    const plan = planPromote('shop', getShop(), buildTopology('lost', { recordSets: unknown('TimeoutError') }));
    expect(plan.ok && plan.value.facts.notices.join()).not.toContain('TimeoutError');
  });
});
