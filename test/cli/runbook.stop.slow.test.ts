import { describe, expect, test } from 'vitest';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { renderRunbookPage } from '../../core/runbook/instructions.ts';
import { renderRunbook } from '../../core/runbook/runbook.ts';
import { hasCli, openTerminal as openPageTerminal } from '../sim/aws-terminal.ts';
import { buildShape, formatShape, type ShapeWord } from '../sim/stories/shape.ts';
import { keepAwsLoaded } from '../warm-aws.ts';
import { type Answers, config, play, SILENT, STANDBY, shop } from './runbook-answers.ts';
import { hasDig } from './runbook-dig.ts';
import { openTerminal } from './runbook-terminal.ts';

keepAwsLoaded();

const SERVERLESS: readonly ShapeWord[] = ['no-db', 'lambda', 'table', 'home=us-east-1'];
const buildApp = (...words: readonly ShapeWord[]) => buildShape(words).applications['shop'] as ApplicationConfig;

test.runIf(hasCli && hasDig)(
  'the runbook scripts stop the old region’s functions, and restore them unless the move was forced',
  async () => {
    const { world, run, state, app } = await openTerminal(formatShape(SERVERLESS));
    const readReserved = (region: string, letter: string) =>
      ['read', 'write'].map(
        (name) => world.services.functions.find(region, `shop-${name}-${letter}`)?.spec.reservedConcurrency,
      );
    const [home, standby] = [
      world.services.functions.find(app.home, 'shop-write-a'),
      world.services.functions.find(app.standby, 'shop-write-b'),
    ];
    const readProvisioned = () => [home, standby].map((one) => ({ ...one?.spec.provisioned, ...one?.spec.tags }));
    home?.annotate({ provisioned: { live: 20, 7: 2 } });
    standby?.annotate({ provisioned: { live: 1 } });
    const listChanges = (since: number): readonly string[] =>
      world.calls
        .slice(since)
        .filter(({ outcome }) => outcome !== 'InvalidParameterValueException')
        .filter(({ action }) => /^(Put|Delete)FunctionConcurrency|^ChangeResourceRecordSets/.test(action))
        .map(({ action, region }) => (action.startsWith('Change') ? 'users' : `${action.slice(0, 3)} ${region}`));

    for (const [script, from, to] of [
      ['promote-dr.sh', app.home, app.standby],
      ['failback.sh', app.standby, app.home],
    ] as const) {
      const since = world.calls.length;
      expect(await run(script, [], ['shop'])).toEqual({
        code: 0,
        said: expect.stringMatching(/stops first.*writes: any-region.*== DONE.*has its idle capacity/s),
      });
      expect(listChanges(since)).toEqual([`Put ${from}`, `Put ${from}`, 'users', `Del ${from}`, `Put ${from}`]);
      expect(state().users).toBe(to);
      expect(readProvisioned()).toEqual([{ live: 20, 7: 2 }, { live: 1 }]);
    }
    expect(readReserved(app.home, 'a')).toEqual([undefined, 40]);
    expect(readReserved(app.standby, 'b')).toEqual([undefined, 40]);

    expect((await run('promote-dr.sh', ['failover'], [app.standby])).code).toBe(0);
    expect((await run('promote-dr.sh', ['idle'], [])).code).toBe(0);
    expect(readReserved(app.home, 'a')).toEqual([0, 0]);
    expect(readProvisioned()[0]).toEqual({ 'muster:provisioned:live': '20', 'muster:provisioned:7': '2' });

    // A deployment has set another count since the stop.
    home?.annotate({ provisioned: { live: 30 } });
    const since = world.calls.length;
    expect((await run('force-home.sh', ['failover'], [app.home])).code).toBe(0);
    expect(readReserved(app.home, 'a')).toEqual([undefined, 40]);
    expect(readReserved(app.standby, 'b')).toEqual([0, 0]);
    expect(state().users).toBe(app.home);
    expect(readProvisioned()).toEqual([{ live: 30, 7: 2 }, { 'muster:provisioned:live': '1' }]);
    const actions = world.calls.slice(since).map(({ action }) => action);
    expect(actions.indexOf('ListTags')).toBeGreaterThan(actions.lastIndexOf('ChangeResourceRecordSets'));
  },
  900_000,
);

test.runIf(hasCli)(
  'the commands by hand stop a function with provisioned concurrency, and restore what no deployment has',
  async () => {
    const config = buildShape(SERVERLESS);
    const { world, app, type, page, pass } = await openPageTerminal({ config: () => config });
    const write = world.services.functions.find(app.home, 'shop-write-a');
    write?.annotate({ provisioned: { live: 20, live2: 3, 7: 2 }, tags: { team: 'shop' } });
    const blocks = [...(page.split('## By hand, planned')[1] ?? '').matchAll(/```sh\n(.*?)```/gs)].map(
      ([, block = '']) => block,
    );
    const typeBlock = (pattern: RegExp) =>
      type(blocks.find((block) => pattern.test(block))?.replace(/^sleep .*/m, '') ?? 'false');

    await typeBlock(/executions 0/);
    expect(write?.spec).toMatchObject({ reservedConcurrency: 0, tags: { 'muster:provisioned:live': '20' } });

    await pass(60);
    write?.annotate({ provisioned: { live2: 5 } });
    await typeBlock(/Only when no user reaches/);
    expect([write?.spec.provisioned, write?.spec.tags]).toEqual([{ live: 20, live2: 5, 7: 2 }, { team: 'shop' }]);
    expect(page).toMatch(/By hand, forced.*curl.*Finish the start in us-west-2.*By hand, planned/s);
  },
  300_000,
);

describe('a planned move by script, with a table', () => {
  const MOVED: Answers = {
    'describe-global-clusters': `available\tNone\t${STANDBY}\t${STANDBY}\tNone\tconnected`,
    curl: '200',
  };
  const STOPPED: Answers = { 'describe-services.us-east-1': '0\t0\tACTIVE' };
  const withTable = (writes?: 'any-region' | 'one-region'): ApplicationConfig => ({
    ...shop,
    data: [{ kind: 'dynamodb-table', name: 'carts', ...(writes && { writes }) }],
  });
  const promote = (answers: Answers, app = withTable()) =>
    play('promote-dr.sh', [], 'shop', { ...MOVED, ...answers }, app);
  const HOME_FAILS = { 'curl.sh': 'case "$*" in *use1*) echo 503 ;; *) echo 200 ;; esac' };
  const STRONG = { 'describe-table': 'STRONG' };

  test.each<[string, boolean, Answers, ApplicationConfig]>([
    ['by default', true, {}, withTable()],
    ['if the table cannot be read', true, { 'describe-table': SILENT }, withTable()],
    ['with any-region', false, {}, withTable('any-region')],
    ['with a strongly consistent table', false, STRONG, withTable()],
    ['out of an outage', false, HOME_FAILS, withTable()],
    ['after an earlier run has stopped home', true, { ...HOME_FAILS, ...STOPPED }, withTable()],
    ['with one-region, out of an outage', true, { ...HOME_FAILS, ...STRONG }, withTable('one-region')],
  ])('%s, home is stopped first: %s', (_, isStopped, answers, app) => {
    expect(promote(answers, app).said.includes('== Stop us-east-1')).toBe(isStopped);
  });

  test('an application that serves from both regions is not stopped', () => {
    const app = buildApp('no-db', 'ecs', 'table', 'both', 'weighted');
    const texts = renderRunbook({ ...config, applications: { shop: app } }, 'shop').map(({ text }) => text);
    for (const text of texts) {
      expect(text).toContain('may be overwritten');
      expect(text).not.toMatch(/GUARDED_TABLES|DynamoDB has copied/);
    }
  });

  test.each([
    ['an ALB', undefined, true],
    ['an ALB', 'one-region', false],
    ['an NLB', undefined, false],
  ] as const)('behind %s, with writes: %s, users move while the old tasks drain: %s', (balancer, writes, hasMoved) => {
    const text = JSON.stringify({ ...withTable(writes), services: shop.services.slice(0, 1) });
    const app = JSON.parse(balancer === 'an ALB' ? text.replaceAll(/\.elb\.(us-\w+-\d)/g, '.$1.elb') : text);
    const draining = { 'describe-services.us-east-1': '0\t6\tACTIVE', 'describe-target-health.us-east-1': '0' };
    expect(promote(draining, app).changes.includes('put-object us-west-2')).toBe(hasMoved);
  });

  test.each<[string, Answers, ApplicationConfig, boolean]>([
    ['once users have left', {}, withTable(), true],
    ['if users are not seen', { missing: 'dig' }, withTable(), false],
    ['with one-region', {}, withTable('one-region'), false],
  ])('home gets its idle capacity, or not, %s', (_, answers, app, isRestored) => {
    const { changes, said } = promote({ ...STOPPED, ...answers }, app);
    expect(changes).toContain('put-object us-west-2');
    expect(changes.lastIndexOf('update-service us-east-1') > changes.indexOf('put-object us-west-2')).toBe(isRestored);
    expect(said.includes('STAYS STOPPED')).toBe('missing' in answers);
  });

  test.each([
    ['an alias', 'shop.example.com. 41 IN A 203.0.113.10', 101],
    ['a long CNAME', 'shop.example.com. 288 IN CNAME lb.example.net.\nlb.example.net. 9 IN A 203.0.113.10', 348],
    ['a long CNAME of a listed name', 'www.example.com. 3600 IN CNAME shop.example.com.', 60],
    ['no answer', ';; connection timed out; no servers could be reached', 60],
  ])('home starts when the TTL that DNS gives has passed: %s', (_, records, wait_s) => {
    const dig = `case $1 in +noall) echo '${records}' ;; *) cat dig ;; esac`;
    expect(promote({ ...STOPPED, 'dig.sh': dig }).said).toContain(`waits ${wait_s} s: then no cached answer`);
  });

  test('a latency of 0 stops the script before any change, unless people accept the loss', () => {
    const stalled = { ...STOPPED, 'get-metric-statistics': '0.0' };
    expect(promote(stalled)).toMatchObject({ changes: [], said: expect.stringContaining('may have stalled') });

    const accepted = play('promote-dr.sh', [], 'us-west-2\nshop', { ...MOVED, ...stalled }, withTable());
    expect(accepted.said).toContain('waits 301 s');
    expect(accepted.changes).toContain('put-object us-west-2');
    expect(promote(STOPPED).said).toContain('waits 11 s');
  });

  test('the commands by hand stop home first, and end with its idle capacity', () => {
    const [, planned = ''] = renderRunbookPage('shop', buildApp(...SERVERLESS)).split('## By hand, planned');
    expect(planned).toMatch(/executions 0.*change-resource-record-sets.*idle capacity.*executions 40/s);
    expect(renderRunbookPage('shop', buildApp('replica', 'lambda', 'table'))).not.toContain('its idle capacity');
  });
});

describe('the scripts of a Lambda service', () => {
  const { services, database } = buildApp(...SERVERLESS);
  const app = { ...shop, services, database };

  test.each([
    ['failover', 'us-west-2', true],
    ['switchover', 'shop', false],
  ])('a %s, while Lambda’s API fails in the standby', (method, typed, goesOn) => {
    const answers = { 'get-function-concurrency': 'None', 'get-function-concurrency.us-west-2': SILENT };
    expect(play('promote-dr.sh', [method], typed, answers, app).said.includes('== Send users')).toBe(goesOn);
  });

  test('a refusal for one function does not spare the others, and confirms no stop', () => {
    const refusal = '!An error occurred (InvalidParameterValueException)';
    const answers = { 'get-function-concurrency': 'None', 'put-function-concurrency': refusal };
    const { changes, said } = play('promote-dr.sh', ['failover'], 'us-west-2', answers, app);
    expect(changes.filter((one) => one === 'put-function-concurrency us-east-1')).toHaveLength(2);
    expect(said).toContain('NOT CONFIRMED that nothing runs in us-east-1');
  });
});

test('the runbook says that it moves no jobs, if muster.yaml lists queues', () => {
  const { queues } = buildApp('ecs', 'queue');
  const answers = {
    'describe-global-clusters': `available\tNone\t${STANDBY}\t${STANDBY}\tNone\tconnected`,
    curl: '200',
  };
  expect(play('promote-dr.sh', [], 'shop', answers, { ...shop, queues }).said).toContain('move no jobs');
  expect(renderRunbookPage('shop', { ...shop, queues })).toContain('move no jobs');
  expect(renderRunbookPage('shop', { ...shop, queues: undefined })).not.toContain('move no jobs');
});
