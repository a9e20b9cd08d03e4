import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import type { StepId } from '../../../../core/base/step-rules.ts';
import { LASTING_STEPS } from '../../../../core/events/standby-evidence.ts';
import { joinVerdict } from '../../../../core/events/verdict.ts';
import type { FailedCheck } from '../../../../core/evidence/verdict/drill-advice.ts';
import { formatDrillAdvice, listDrillReasons } from '../../../../core/evidence/verdict/drill-reasons.ts';
import { listVisibleSteps } from '../../../../core/flows/describe.ts';
import { IDLE_WRITE_CHECK_NAME } from '../../../../core/plan/idle-write.ts';
import { formatReadiness } from '../../../../core/readiness/readiness-message.ts';
import { unescapeMrkdwn } from '../../../../core/wording/block-kit.ts';
import { listSources } from '../../../contract/sources.ts';
import { parseConfigOrThrow } from '../../../sim/small-file.ts';

const AT = '2026-11-20T03:00:00.000Z';

function readExample(file: string): ApplicationConfig {
  const [app] = Object.values(parseConfigOrThrow(readFileSync(`examples/configs/${file}.yaml`, 'utf8')).applications);
  if (app === undefined) throw new Error(`${file} has no application`);
  return app;
}

const STORE = readExample('names');
const withDrill = (keys: Partial<NonNullable<ApplicationConfig['drill']>>): ApplicationConfig => ({
  ...STORE,
  drill: STORE.drill && { ...STORE.drill, ...keys },
});
const COLD = { ...STORE, services: STORE.services.map((one) => ({ ...one, idle: { min: 0, desired: 0, max: 1 } })) };
const FUNCTION_TEST = withDrill({
  smokeTests: [{ kind: 'lambda', name: 'order', function: 'try-order', within_ms: 1 }],
});
const DRIVEN = {
  ...STORE,
  services: [{ ...STORE.services[0], kind: 'function', name: 'vms', function: { observe: 'see', set: 'set' } }],
} as ApplicationConfig;
const ON_EC2 = {
  ...STORE,
  services: [{ ...STORE.services[0], kind: 'ec2', name: 'jobs', standby: { group: 'jobs' } }],
} as unknown as ApplicationConfig;
const WWW = '::www-654321.eu-central-1.elb.amazonaws.com:';
const API = '::api-654321.eu-central-1.elb.amazonaws.com:';

/** `name` has the subject in brackets. The rest of it, and the code, must be in the source that makes the check. */
type Row = [step: StepId, name: string, advice: string, more?: Partial<FailedCheck> & { app?: ApplicationConfig }];

const CHECKS_BY_SOURCE: Readonly<Record<string, readonly Row[]>> = {
  'lambdas/steps/scale-test/step.ts': [
    ['scale-test', 'start of [api]', "describe-services --region eu-central-1 --cluster 'prod' --services 'api'"],
    [
      'scale-test',
      'start of [jobs]',
      "describe-scaling-activities --region eu-central-1 --auto-scaling-group-name 'jobs'",
      { app: ON_EC2 },
    ],
    [
      'scale-test',
      'start of [web]',
      '--name spare >/dev/null && kubectl -n pay get events',
      { app: readExample('eks') },
    ],
    ['scale-test', 'start of [vms]', 'log of the driver of vms', { app: DRIVEN }],
    ['scale-test', 'start of [api]', 'Stop the tool that sets', { code: 'set-back' }],
    ['scale-test', 'start of [removed]', 'no longer has this check'],
  ],
  'lambdas/steps/scale-test/bounds.ts': [
    ['scale-test', 'scaling bounds of [api]', 'aws cloudtrail lookup-events --region eu-central-1'],
  ],
  'lambdas/steps/health-checks/step.ts': [
    ['health-checks', 'health checks of the standby', `${WWW} https://www.store.example.com/health`],
    [
      'health-checks',
      'health checks of the standby',
      `${WWW} https://try.example.com/health`,
      { app: withDrill({ host: 'try.example.com' }) },
    ],
    [
      'health-checks',
      'health checks of the standby',
      'log of www, api, admin for the request to https:',
      { app: COLD },
    ],
    ['health-checks', 'health checks of the standby', 'set drill.host', { cause: 'closed-listener' }],
    [
      'health-checks',
      'health of the standby',
      'Target Groups in the EC2 console of eu-central-1',
      { code: 'closed-target' },
    ],
    ['health-checks', 'writes in the standby', 'request to https://www.store.example.com/health/write'],
    ['health-checks', 'writes in the standby', 'a replicated secret still has that of eu-west-1'],
  ],
  'lambdas/steps/health-checks/entrances.ts': [
    [
      'health-checks',
      'health checks of [api.store.example.com] in the standby',
      `${API} https://api.store.example.com/health`,
    ],
    ['health-checks', 'health checks of [store.example.com] in the standby', 'no longer has this check'],
  ],
  'lambdas/steps/health-checks/means.ts': [
    ['health-checks', 'Muster’s rights', 'muster doctor'],
    ['health-checks', 'the flag’s endpoint', 'muster doctor'],
    ['health-checks', 'the flag’s bucket', 'muster doctor'],
  ],
  'lambdas/steps/set-switches/checks.ts': [
    ['health-checks', 'switch [db-name]', 'checks switch db-name'],
    ['health-checks', 'switch [db-name]', 'point to eu-west-1 alone', { code: 'stray-switch' }],
  ],
  'lambdas/steps/smoke-tests/step.ts': [
    ['smoke-tests', 'smoke test [front-page]', `${WWW} https://www.store.example.com/`],
    [
      'smoke-tests',
      'smoke test [api]',
      `${API} https://api.store.example.com/v1/ping`,
      { app: withDrill({ host: 'try.example.com' }) },
    ],
    [
      'smoke-tests',
      'smoke test [order]',
      'invoke --region eu-central-1 --function-name try-order',
      { app: FUNCTION_TEST },
    ],
    ['smoke-tests', 'smoke test [removed]', 'no longer has this check'],
  ],
  'lambdas/steps/test-record/step.ts': [
    ['test-record', 'test record [drill.example.com]', 'drill.example.com with muster.yaml'],
  ],
  'lambdas/steps/check-stores.ts': [
    ['check-tables', 'copy of [table carts]', 'carts, open the table’s tab Global tables'],
    ['check-buckets', 'copy of [bucket photos]', 'photos, open the tab Management'],
  ],
  'lambdas/steps/check-database/step.ts': [['check-database', 'replication', 'RDS console of eu-central-1']],
  'core/data/aurora-global/rehearsal.ts': [
    ['check-database', 'cluster [store-frankfurt]', 'cluster store-frankfurt, open'],
    ['check-database', 'membership in [store]', 'membership in store, open'],
    ['check-database', 'replication lag of [store-frankfurt]', 'lag of store-frankfurt, open'],
  ],
  'core/data/rds-replica/rules.ts': [
    ['check-database', 'instance [store-2]', 'instance store-2, open'],
    ['check-database', 'replication of [store-2]', 'replication of store-2, open'],
  ],
};
const ROWS = Object.values(CHECKS_BY_SOURCE).flat();

test('the table has every step of a drill, and every source of a failed check with its words', () => {
  const sources = listSources().filter(
    ({ path, text }) => /^(core|lambdas)\//.test(path) && /import \{[^}]*\bcreateFailedCheck\b/.test(text),
  );
  expect(sources.map(({ path }) => path).toSorted()).toEqual(Object.keys(CHECKS_BY_SOURCE).toSorted());
  expect(new Set(ROWS.map(([step]) => step))).toEqual(new Set(listVisibleSteps('drill').map(({ id }) => id)));

  for (const { path, text } of sources)
    for (const [, name, , more] of CHECKS_BY_SOURCE[path] ?? [])
      for (const words of [...name.split(/\[.*\]/), more?.code ?? more?.cause ?? ''])
        expect(text.replace('IDLE_WRITE_CHECK_NAME', IDLE_WRITE_CHECK_NAME), path).toContain(words);
});

/** Returns `/dr readiness` for applications with a stored failure, which has no advice. */
function readReadiness(names: readonly string[], getApp: (name: string) => ApplicationConfig, failure: object): string {
  const state = { findings: [], passed: ['ttl'], told: [] } as const;
  const applications = names.map((name) => {
    const app = getApp(name);
    const verdict = joinVerdict(listDrillReasons(app, { throughSeq: 1, failures: [failure as never] }));
    return { name, app, state, history: [], verdict };
  });
  return unescapeMrkdwn(formatReadiness(applications, AT, AT));
}

test.each(ROWS)('%s, %s: the advice has the region, “%s” and the command', (step, pattern, advice, more) => {
  const { app = STORE, ...codes } = more ?? {};
  const name = pattern.replace(/[[\]]/g, '');
  const lastLine = unescapeMrkdwn(
    formatDrillAdvice(app, { step, name, says: 'it failed', ...codes }, '`/dr drill store`'),
  );
  expect(lastLine).toContain(advice);
  expect(lastLine.split('. ')[0]).toContain(app.standby);
  expect(lastLine).toMatch(/`\/dr drill store`\.$/);
  // The board shows only this sentence, and cuts it there.
  expect(lastLine.indexOf('. ')).toBeLessThan(160);

  if (!LASTING_STEPS.some((one) => one === step)) return;
  const storedName = /^health (checks )?of the standby$/.test(name) ? 'health' : name;
  const failure = { step, name: storedName, what: 'any words', ...codes };
  expect(readReadiness(['store'], () => app, failure)).toContain(
    `Fix: ${lastLine.replace(/^./, (first) => first.toLowerCase())}`,
  );
});

test.each<[StepId, string, string, string]>([
  ['scale-test', 'start of api', 'start of api failed (its count was set back to 1)', 'stop the tool that sets'],
  ['health-checks', 'health', 'health of the standby failed (0 of 2 targets healthy)', 'Target Groups'],
  ['health-checks', 'switch db', 'switch db failed (leads to both, and belongs in eu-west-1)', 'eu-west-1 alone'],
])('a failure that 0.13.0 stored for %s, %s, keeps its advice', (step, name, what, advice) => {
  expect(readReadiness(['store'], () => STORE, { step, name, what })).toContain(advice);
});

test('twelve applications with one cause share a line, although each has its own URL', () => {
  const names = Array.from({ length: 12 }, (_, nth) => `app${nth}`);
  const getApp = (name: string) => ({
    ...STORE,
    verify: { ...STORE.verify, healthUrl: `https://${name}.example.com/` },
  });
  const text = readReadiness(names, getApp, { step: 'health-checks', name: 'health', what: 'health checks failed' });
  expect(text).toContain(`*NOT ready:* ${names.join(', ')}\n`);
  expect(text).not.toContain('curl');
});

test('a URL cannot end the command that has it', () => {
  const url = "https://www.store.example.com/?a=1&b=$(id);c='`";
  const app = withDrill({ smokeTests: [{ kind: 'http', name: 'odd', url, status: 200, within_ms: 1 }] });
  const text = formatDrillAdvice(app, { step: 'smoke-tests', name: 'smoke test odd', says: '' }, 'it');
  expect(unescapeMrkdwn(text)).toContain(`${WWW} 'https://www.store.example.com/?a=1&b=$(id);c=%27%60'\`.`);
});

test('without drill.scaleOut_percent, only a check that needs tasks asks for that key', () => {
  const app = { ...COLD, drill: withDrill({ scaleOut_percent: undefined }).drill };
  const advise = (name: string) => formatDrillAdvice(app, { step: 'health-checks', name, says: '' }, 'it');
  expect(advise('health checks of the standby')).toContain('Set drill.scaleOut');
  expect(advise('Muster’s rights')).toContain('muster doctor');
});
