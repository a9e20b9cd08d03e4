import { expect, test } from 'vitest';
import { runChecks as runAuditChecks } from '../../../cli/audit/checks.ts';
import { runReadinessChecks as runDoctorChecks } from '../../../cli/doctor/checks.ts';
import { type CheckContext, ReadError } from '../../../core/checks/check.ts';
import { EMPTY_READINESS, type Readiness } from '../../../core/events/readiness.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { applyCheckResults } from '../../../core/readiness/ready.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import { type Account, checkAccount } from './account.ts';
import { DELETED_DIGEST } from './aged.ts';

type Act = 'schedule' | 'rotate' | 'cancel' | 'move' | 'lose digest';
type Change = (context: CheckContext) => CheckContext;

async function check(context: CheckContext, previous: Readiness = EMPTY_READINESS): Promise<Readiness> {
  const pending = (['secrets', 'images'] as const).map(
    async (id) => [id, await getReadinessCheck(id).run(context)] as const,
  );
  return applyCheckResults(previous, new Map(await Promise.all(pending)), context.now, context.now);
}

/** Plays the acts on a replicated secret, and passes the context of the hourly run to `inspect`. */
function play<T>(acts: readonly Act[], inspect: (context: CheckContext) => Promise<T>, primary = HOME): Promise<T> {
  let at: string | undefined;
  const plant = async (account: Account) => {
    const { secrets, setContainer, pass, world } = account;
    const replicas = [primary === HOME ? STANDBY : HOME];
    const { arn } = secrets.createSecret({ name: 'database', region: primary, value: 'one', replicas });
    const image = `${arn.split(':')[4]}.dkr.ecr.${STANDBY}.amazonaws.com/web:1`;
    setContainer({ image, secrets: [{ name: 'PASSWORD', valueFrom: `${arn.replace(HOME, STANDBY)}:password::` }] });
    for (const act of acts) {
      await pass(5);
      if (act === 'schedule') secrets.scheduleRotation(primary, 'database', Date.parse('2030-01-02T03:04Z'));
      if (act === 'rotate') secrets.rotate(primary, 'database', 'next');
      if (act === 'cancel') secrets.scheduleRotation(primary, 'database', 'off');
      if (act === 'move') at = new Date(world.clock.now_ms()).toISOString();
      if (act === 'lose digest') await DELETED_DIGEST(account);
    }
    await pass(5);
  };
  return checkAccount(plant, (context) =>
    inspect({
      ...context,
      isIntendedInStandby: at !== undefined,
      lastWriter: at ? { side: 'standby', at } : undefined,
    }),
  );
}

const failReads =
  (calls: RegExp): Change =>
  (context) => ({
    ...context,
    read: (request) =>
      calls.test(`${request.action}@${request.region}`)
        ? Promise.reject(new ReadError('silent', 'unread', 'no answer', 'wait'))
        : context.read(request),
  });
const loseHome = failReads(/secretsmanager.*@us-east-1/);
const restartTasks: Change = (context) => ({ ...context, app: { ...context.app, restartTasks: true } });
const listKinds = ({ findings }: Readiness) =>
  findings.map(({ verdict, id }) => (verdict === 'warn' ? id.split(' ')[0] : verdict)).toSorted();

test.each<[string, Act[], string[], Change?]>([
  ['a schedule at home', ['schedule'], []],
  ['a rotation at home', ['rotate'], ['rotated']],
  ['a stay without rotation', ['move'], []],
  ['a stay with a schedule', ['schedule', 'move'], ['rotates']],
  ['a stay with a cancelled schedule', ['schedule', 'move', 'cancel'], []],
  ['a rotation before the stay', ['rotate', 'move'], ['rotates']],
  ['a rotation before the stay, then cancelled', ['rotate', 'move', 'cancel'], ['rotated']],
  ['a rotation in the stay', ['move', 'rotate'], ['lockout', 'rotates']],
  ['the same with restartTasks', ['move', 'rotate'], ['lockout', 'rotates'], restartTasks],
  ['the same, then cancelled', ['move', 'rotate', 'cancel'], ['lockout']],
  ['the same, but home is lost before any check', ['move', 'rotate'], ['rotates', 'unknown'], loseHome],
  ['the same with unread versions', ['move', 'rotate'], ['lockout', 'rotates', 'unknown'], failReads(/VersionIds/)],
  ['a lost home that has rotated before', ['rotate', 'move'], ['rotates', 'unknown'], loseHome],
])('secrets judges %s', (_, acts, kinds, change = (context) => context) =>
  play(acts, async (context) => {
    const state = await check(change(context));
    expect(listKinds(state)).toEqual(kinds);
    expect(JSON.stringify(state).includes('--force-new-deployment')).toBe(kinds.includes('rotated'));
  }),
);

test.each<[Act[]]>([[['move', 'rotate']], [['move', 'rotate', 'cancel']]])(
  'after %s, the warning of a lockout outlasts the loss of home',
  (acts) =>
    play(acts, async (context) => {
      const { findings } = await check(loseHome(context), await check(context));
      expect(findings.filter(({ id }) => id.startsWith('lockout'))).toMatchObject([
        { fix: expect.stringContaining('update-secret-version-stage') },
      ]);
    }),
);

test('a secret whose primary is in the standby needs a deployment also during the stay', async () => {
  const { findings } = await play(['move', 'rotate'], check, STANDBY);
  expect(findings).toMatchObject([{ fix: expect.stringMatching(/^now and after each rotation, force a new/) }]);
});

test('the warning names the next date, and the way to stop it', async () => {
  const { findings } = await play(['schedule', 'move'], check);
  expect(findings[0]?.what).toContain('us-east-1 still rotates the secret database, next by 2030-01-02 03:04 UTC');
  expect(findings[0]?.fix).toContain('cancel-rotate-secret --region us-east-1 --secret-id database #');
});

test.each<[Act[], boolean]>([
  [['move', 'rotate', 'cancel'], true],
  [['move', 'rotate', 'rotate', 'cancel'], false],
])('after %s, the previous value is offered: %s', async (acts, isOffered) => {
  const { findings } = await play(acts, check);
  expect(findings[0]?.fix.includes('update-secret-version-stage --region us-east-1')).toBe(isOffered);
});

const countDeployments = ({ findings }: Readiness): number =>
  findings.filter(({ fix }) => /update-service --region us-west-2/.test(fix)).length;

test.each<[string, Change, string[], Act[]?]>([
  ['home is lost', loseHome, ['fail', 'rotated', 'rotates']],
  ['ECR does not answer', failReads(/^ecr:/), ['fail', 'unknown', 'lockout']],
  ['home is lost after the rotation was cancelled', loseHome, ['fail', 'rotates'], ['cancel']],
  ['the versions of a cancelled rotation are unread', failReads(/VersionIds/), ['fail', 'undated'], ['cancel']],
])('no finding advises a deployment in the standby, not even one that is carried over: %s', (_, change, kinds, more) =>
  play(['lose digest', 'rotate', 'move', 'rotate', ...(more ?? [])], async (context) => {
    const before = await check({ ...context, isIntendedInStandby: false, lastWriter: undefined });
    expect(countDeployments(before)).toBeGreaterThanOrEqual(2);

    const after = await check(change(context), before);
    expect(countDeployments(after)).toBe(0);
    expect(listKinds(after)).toEqual(expect.arrayContaining(kinds));
  }),
);

// People read a stored fix for an hour. In that time home can rotate the password, and then be lost.
test.each<[Act[], boolean]>([
  [['schedule', 'move'], false],
  [['schedule', 'move', 'cancel'], true],
  [['move'], true],
  [['schedule'], true],
])('after %s, a deployment is advised: %s', async (acts, isAdvised) => {
  expect(countDeployments(await play(['lose digest', ...acts], check)) > 0).toBe(isAdvised);
});

test('the advice returns when home answers again, and shows that it has not rotated in the stay', () =>
  play(['lose digest', 'rotate', 'move', 'cancel'], async (context) => {
    const blind = await check(loseHome(context));
    expect(countDeployments(blind)).toBe(0);
    expect(countDeployments(await check(context, blind))).toBe(2);
  }));

test.each<[string, (context: CheckContext) => Promise<unknown>]>([
  ['doctor', (context) => runDoctorChecks('shop', context)],
  ['the audit', (context) => runAuditChecks(context, { skippedChecks: [] })],
])('%s withholds that deployment too, also while home is lost', (_, run) =>
  play(['lose digest', 'move', 'rotate'], async (context) => {
    for (const seen of [context, loseHome(context)]) {
      const text = JSON.stringify(await run(seen));
      expect(text).toContain('change nothing yet');
      expect(text).not.toMatch(/update-service --region us-west-2[^"]*--force-new-deployment/);
    }
  }),
);

test.each([
  ['home', [{ DBClusterArn: `arn:aws:rds:${STANDBY}:1:cluster:shop` }], ['rotated']],
  ['the standby', [{ DBClusterArn: `arn:aws:rds:${STANDBY}:1:cluster:shop`, IsWriter: true }], ['lockout', 'rotates']],
  ['a detached standby', [], ['lockout', 'rotates']],
])('without the ledger, RDS shows that the writer is in %s', (_, GlobalClusterMembers, kinds) =>
  play(['rotate'], async ({ isIntendedInStandby: _intent, ...context }) => {
    const read: CheckContext['read'] = async (request) =>
      request.action === 'rds:DescribeGlobalClusters' ? ({ GlobalClusterMembers } as never) : context.read(request);
    expect(listKinds(await check({ ...context, read }))).toEqual(kinds);
  }),
);
