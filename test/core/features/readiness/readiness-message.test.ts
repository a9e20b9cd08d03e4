import { expect, test } from 'vitest';
import { loadConfigOrExample } from '../../../../cli/artifacts.ts';
import type { ReadinessFinding } from '../../../../core/engine/readiness.ts';
import { judgeReadiness } from '../../../../core/engine/verdict/verdict.ts';
import { formatReadiness, renderReadinessChanges } from '../../../../core/features/readiness/readiness-message.ts';
import { renderAsText } from '../../messages-text.ts';

const AT = '2026-11-20T03:00:00.000Z';
const finding = (what: string, verdict: ReadinessFinding['verdict'] = 'fail'): ReadinessFinding => ({
  id: what,
  verdict,
  what,
  checks: ['kms-keys'],
  since: AT,
  fix: 'enable it',
});

test('a readiness notification for many applications shows five findings and counts the rest', () => {
  const apps = Array.from({ length: 9 }, (_, nth) => [
    `app${nth}`,
    { added: [finding(`key ${nth} is off`)], resolved: [] },
  ]);
  const words = renderAsText(renderReadinessChanges(new Map(apps as never)));
  expect(words.split('\n')).toHaveLength(7);
  expect(words).toMatch(/^\*Readiness: 9 new problems would stop a promote or make it fail\.\*/);
  expect(words).toMatch(/\n4 more, and all details: `\/dr readiness`\./);
});

test('a later application’s failure is not hidden behind the warnings of an earlier one', () => {
  const warnings = Array.from({ length: 5 }, (_, nth) => finding(`warning ${nth}`, 'warn'));
  const changes = new Map([
    ['blog', { added: warnings, resolved: [] }],
    ['shop', { added: [finding('the key is off'), finding('no answer', 'unknown')], resolved: [] }],
  ]);
  expect(renderAsText(renderReadinessChanges(changes))).toMatch(/^.*\n.*the key is off.*\n.*no answer.*\n.*warning 0/);
});

test('the message for one application counts the passed checks, and names the check of each finding', async () => {
  const app = (await loadConfigOrExample()).applications['shop'];
  if (app === undefined) throw new Error('the example has no shop');
  const state = { findings: [finding('the key is off')], passed: ['ttl', 'images'], told: [] } as const;
  const seen = {
    name: 'shop',
    app,
    state,
    history: [],
    verdict: judgeReadiness(app, { now: AT, records: undefined, readiness: state }),
  };
  const words = formatReadiness([seen], AT, '2026-11-20T03:09:45.000Z');
  expect(words).toContain('(Check: kms-keys.)');
  expect(words).toContain(':white_check_mark: 2 checks passed.');
  expect(words).toMatch(/Checked 9 min ago\.$/m);
});
