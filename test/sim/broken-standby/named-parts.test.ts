import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runSingleCheck } from '../../../cli/doctor/checks.ts';
import { NAMED_PART_CHECK_IDS, type ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import { type CheckContext, type ReadAws, ReadError } from '../../../core/checks/check.ts';
import { runCheck } from '../../../core/checks/run.ts';
import { fenceCheck } from '../../../core/readiness/checks/listeners.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { explainStandingHold } from '../../../core/watch/armed/decide.ts';
import { withListener } from '../../../sandbox/rehearsal/scenarios/fence.ts';
import { getShop } from '../../core/fixture.ts';
import { type AccountSetup, checkAccount } from './account.ts';
import { addFirstRule, askHomeFrom, OPEN_LISTENER } from './changed-parts.ts';
import { DELETIONS, KUBERNETES_KEYS, listVariants, OTHER_KEYS, toKey } from './deletions.ts';

const listFindings = async (id: ReadinessCheckId, context: CheckContext): Promise<readonly string[]> =>
  (await runCheck(getReadinessCheck(id), context)).flatMap((outcome) =>
    outcome.verdict === 'pass' ? [] : `${outcome.verdict}: ${outcome.what}`,
  );

/** A mere difference between muster.yaml and AWS does not count, because a deletion would not cause it. */
const SAYS_MISSING = /^(fail|warn): .*(there is no|has no|does not exist|is missing)/;

test.each(DELETIONS)('readiness reports each missing resource of $name', ({ setup, checks }) =>
  checkAccount(setup, async (context) => {
    for (const id of NAMED_PART_CHECK_IDS) expect.soft(await listFindings(id, context), id).toEqual([]);
    const triedKeys = new Set<string>();
    for (const { path, variant } of listVariants({ app: context.app, paging: context.paging })) {
      const id = checks[toKey(path)];
      if (id === undefined) continue;
      triedKeys.add(toKey(path));
      const before = await listFindings(id, context);
      const added = (await listFindings(id, { ...context, ...variant })).filter((text) => !before.includes(text));
      expect.soft(added, path.join('.')).toContainEqual(expect.stringMatching(SAYS_MISSING));
    }
    expect(triedKeys).toEqual(new Set(Object.keys(checks)));
  }),
);

function listTextKeys(schema: unknown, path: readonly string[] = []): readonly string[] {
  if (typeof schema !== 'object' || schema === null || 'enum' in schema || 'const' in schema) return [];
  const { type, properties, items, additionalProperties, anyOf, oneOf, allOf } = schema as Record<string, unknown>;
  return [
    ...(type === 'string' ? [toKey(path)] : []),
    ...Object.entries(properties ?? {}).flatMap(([key, child]) => listTextKeys(child, [...path, key])),
    ...[items, additionalProperties, anyOf, oneOf, allOf].flat().flatMap((child) => listTextKeys(child, path)),
  ];
}

test('deletions.ts accounts for every string key in the muster.yaml schema', () => {
  const listed = [
    ...DELETIONS.flatMap(({ checks }) => Object.keys(checks)),
    ...KUBERNETES_KEYS,
    ...Object.values(OTHER_KEYS).flat(),
  ];
  expect(new Set(listed)).toEqual(new Set(listTextKeys(JSON.parse(readFileSync('muster.schema.json', 'utf8')))));
});

const deny: ReadAws = ({ action }) => Promise.reject(new ReadError('denied', action, 'no permission', 'allow it'));

test.each<[ReadinessCheckId, string, AccountSetup, Partial<CheckContext>]>([
  ['checker-regions', 'six regions', askHomeFrom(0, 6), {}],
  ['checker-regions', 'three regions without home', askHomeFrom(1, 4), {}],
  ['fence', 'a blue/green deployment', { config: withListener, changes: { blueGreen: ['web'] } }, {}],
  ['fence', 'the fence of a promote', addFirstRule('(muster-fence)'), { isIntendedInStandby: true }],
  ['listener', 'the listener that a promote opened', OPEN_LISTENER, { isIntendedInStandby: true }],
  ['listener', 'an open listener just after a failback', OPEN_LISTENER, { isScaleInPending: true }],
  ['global-cluster', 'any state after a promote', {}, { isIntendedInStandby: true, read: deny }],
  ['paging', 'a topic that Muster may not read', {}, { readMusterAccount: deny }],
])('the `%s` readiness check accepts %s', async (id, _, setup, facts) => {
  expect(await checkAccount(setup, (context) => listFindings(id, { ...context, ...facts }))).toEqual([]);
});

test('a missing image blocks automatic failover, but a missing worker does not', () => {
  const app = { ...getShop(), armed: { veto_s: 60, maxLoss_s: 300 } };
  const explain = (id: ReadinessCheckId) =>
    explainStandingHold(app, [{ id: 'absent', verdict: 'fail', checks: [id], what: 'it is missing' }]);
  expect([explain('workers'), explain('images')]).toEqual([undefined, 'the check images fails']);
});

test('doctor reports unknown if reading a configured listener is denied', async () => {
  const findings = await checkAccount({ config: withListener }, (context) =>
    runSingleCheck('shop', { ...context, read: deny }, fenceCheck),
  );
  expect(findings).toMatchObject([{ status: 'unknown' }]);
});
