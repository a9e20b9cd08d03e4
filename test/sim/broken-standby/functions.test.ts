import { expect, test } from 'vitest';
import { type CheckContext, listNotChecked, type ReadAws } from '../../../core/checks/check.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { runReadinessChecks } from '../../../core/readiness/ready.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import { checkAccount } from './account.ts';
import { addMapping, changeFunctions, MAPPING_ID, ON_LAMBDA } from './functions.ts';

const listVerdicts = async (context: CheckContext): Promise<readonly string[]> =>
  (await getReadinessCheck('functions').run(context)).flatMap(({ verdict }) => (verdict === 'pass' ? [] : verdict));

test('a stopped standby fails, unless a failback may have stopped it', () =>
  checkAccount(changeFunctions(STANDBY, ['read', 'write'], { reservedConcurrency: 0 }), async (context) => {
    expect(await listVerdicts({ ...context, isScaleInPending: false })).toEqual(['fail']);
    expect(await listVerdicts({ ...context, isScaleInPending: true })).toEqual([]);
    expect(await listVerdicts({ ...context, isScaleInPending: false, isIntendedInStandby: true })).toEqual([]);
    // Doctor cannot read the ledger.
    expect(await listVerdicts(context)).toEqual(['warn']);
  }));

test('a service that Muster is still stopping or restoring has no finding', async () => {
  await checkAccount(changeFunctions(STANDBY, ['read'], { reservedConcurrency: 0 }), async (context) =>
    expect(await listVerdicts({ ...context, isScaleInPending: true })).toEqual([]),
  );
  await checkAccount(changeFunctions(HOME, ['read'], { reservedConcurrency: 0 }), async (context) =>
    expect(await listVerdicts({ ...context, isIntendedInStandby: true })).toEqual([]),
  );
});

test('a mapping under `workers` may feed a listed function', () =>
  checkAccount(addMapping('write'), async (context) => {
    const worker = {
      kind: 'event-source-mapping',
      name: 'jobs',
      home: { uuid: MAPPING_ID },
      standby: { uuid: 'b' },
    } as const;
    expect(await listVerdicts({ ...context, app: { ...context.app, workers: [worker] } })).toEqual([]);
  }));

test.each([
  ['write:live', ['fail', 'fail']],
  ['writer', []],
  ['other:write', []],
])('a mapping of %s gives %j', (name, verdicts) =>
  checkAccount({ config: ON_LAMBDA }, async (context) => {
    const read = (async (request) =>
      request.action === 'lambda:ListEventSourceMappings'
        ? [
            {
              UUID: 'a',
              State: 'Enabled',
              FunctionArn: `arn:aws:lambda:${request.region}:111122223333:function:${name}`,
            },
          ]
        : context.read(request)) as ReadAws;
    expect(await listVerdicts({ ...context, read })).toEqual(verdicts);
  }),
);

test('sound functions have no finding, and one line says what Muster does not read of them', () =>
  checkAccount({ config: ON_LAMBDA }, async (context) => {
    const outcomes = [...(await runReadinessChecks(context)).values()].flat();
    expect(outcomes.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
    expect(listNotChecked(outcomes)).toContain('the variables, roles and networks of the functions of api');
    expect(listNotChecked(outcomes).join()).not.toMatch(/service kind|load balancers of/);
  }));
