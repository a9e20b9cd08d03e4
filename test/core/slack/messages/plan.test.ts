import { expect, test } from 'vitest';
import { refuse } from '../../../../core/base/refusals.ts';
import { err, ok } from '../../../../core/base/result.ts';
import type { PlanChoice } from '../../../../core/events/events.ts';
import { createTerms, toStoredApp } from '../../../../core/plan/terms.ts';
import { formatPlanPreview, formatPlanRefusal } from '../../../../core/slack/messages/plan.ts';
import { buildPlanData } from '../../../../core/status/plan.ts';
import { choicesOf, TEAM_CONFIG, type TopologyScene } from '../../messages-world.ts';

const AT = '2026-11-20T23:14:00.000Z';
const HEALTHY: TopologyScene = { verdict: 'healthy', lag: { lag_ms: 12, age_s: 20 } };
const shop = TEAM_CONFIG.applications['shop'];
if (shop === undefined) throw new Error('no shop');

function choices(scene: TopologyScene): readonly [PlanChoice, ...PlanChoice[]] {
  const [first, ...others] = choicesOf(scene);
  if (first === undefined) throw new Error('no plan');
  return [first, ...others];
}

test('a plan shows every call, the other methods, its hash, and how to request it', () => {
  const offered = choices(HEALTHY);
  const text = formatPlanPreview(offered, AT, createTerms(TEAM_CONFIG, 'promote', 'shop'));
  expect(text).toMatch(
    /^\*REAL promote of shop from us-east-1 to us-west-2, if you requested it now\.\* Nothing has started/,
  );
  for (const step of buildPlanData('shop', shop, { at: AT, kind: 'promote', choices: ok(offered) }).choices[0]?.steps ??
    [])
    for (const call of step.calls) expect(text).toContain(`\`${call}\``);
  expect(text).toMatch(/\*Other methods\*\n• \*Failover by force:\*/);
  expect(text).toContain(`Plan \`${offered[0].planHash.slice(0, 12)}\`. To ask for approval: \`/dr promote shop\`.`);
});

test('the plan preview names another application that shares an affected cache', () => {
  const caches = [{ globalDatastore: 'ldgnf-both', home: 'both-use1', standby: 'both-usw2' }];
  const terms = { ...createTerms(TEAM_CONFIG, 'promote', 'shop'), app: toStoredApp({ ...shop, caches }) };
  const told = (region?: string): string => {
    const neighbour = { application: 'blog', kind: 'Global Datastore' as const, name: 'ldgnf-both' };
    const neighbours = [{ ...neighbour, ...(region === undefined ? {} : { region }) }];
    return formatPlanPreview(choices(HEALTHY), AT, { ...terms, neighbours });
  };
  expect(told()).toMatch(/\*Promote the caches\*, us-west-2: .* \*Shared with blog:\* the cache stays where/);
  expect(told('us-east-1')).not.toContain('blog');
  expect(formatPlanPreview(choices(HEALTHY), AT, terms)).not.toContain('Shared');
});

test('the JSON output has the hashed plan, its steps with their calls, and its cost', () => {
  const data = buildPlanData('shop', shop, { at: AT, kind: 'promote', choices: ok(choices({})) });
  expect(data.refusal).toBeNull();
  const [first] = data.choices;
  expect(first).toMatchObject({ plan: { kind: 'promote' }, cost: { method: 'failover', loss_s: 98 } });
  expect(first?.steps.filter(({ isNoReturn }) => isNoReturn).map(({ step, calls }) => [step, calls])).toEqual([
    ['promote-database', ['rds:FailoverGlobalCluster']],
  ]);
});

test('a refused plan gives the reason and the next action in both text and JSON', () => {
  const refusal = refuse('nothing-to-run', { services: 'web', region: 'us-west-2' });
  expect(formatPlanRefusal('shop', refusal)).toBe(
    `*shop: nothing can be planned now.* ${refusal.sentence} ${refusal.next}`,
  );
  expect(buildPlanData('shop', shop, { at: AT, kind: 'promote', choices: err(refusal) })).toMatchObject({
    choices: [],
    refusal: { code: 'nothing-to-run', why: refusal.sentence, next: refusal.next },
  });
});

const targetGroupArn = 'arn:aws:elasticloadbalancing:us-east-1:111122223333:targetgroup/web/0123456789abcdef';
const NAMED = shop.services.map((one) => ({ ...one, home: { ...one.home, targetGroupArn } })) as typeof shop.services;
const SHORTENS = ['cuts requests of over 10 s', '`elasticloadbalancing:ModifyTargetGroupAttributes`'];
const WAITS = ['Without `targetGroupArn`, users wait for the deregistration delay in us-east-1'];

test.each([
  ['a planned move that stops the writes first', { oneRegion: ['stock'] }, NAMED, SHORTENS],
  ['such a move without named target groups', { oneRegion: ['stock'] }, shop.services, WAITS],
  ['any other planned move', {}, NAMED, []],
  ['a forced move', { oneRegion: ['stock'], forced: true }, NAMED, []],
  ['a move without services', { oneRegion: ['stock'] }, [], []],
])('the plan says what becomes of the deregistration delay in %s', (_, change, services, expected) => {
  const [choice] = choices(HEALTHY);
  const data = [{ kind: 'dynamodb-table', name: 'stock', writes: 'one-region' } as const];
  const terms = { ...createTerms(TEAM_CONFIG, 'promote', 'shop'), app: toStoredApp({ ...shop, data, services }) };
  const text = formatPlanPreview([{ ...choice, plan: { ...choice.plan, ...change } }], AT, terms);
  expect([...SHORTENS, ...WAITS].filter((words) => text.includes(words))).toEqual(expected);
});
