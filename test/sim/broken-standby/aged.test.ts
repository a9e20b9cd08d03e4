import { expect, test } from 'vitest';
import { type CheckContext, ReadError } from '../../../core/checks/check.ts';
import type { ReadFailureKind } from '../../../core/checks/finding-ids.ts';
import { EMPTY_READINESS, type Readiness } from '../../../core/events/readiness.ts';
import { runHomeChecks } from '../../../core/plan/home-checks.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { applyCheckResults } from '../../../core/readiness/ready.ts';
import { findHoldingFinding } from '../../../core/watch/armed/holding-findings.ts';
import { sampleLoad } from '../../../sandbox/world/capacity.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';
import { type Account, type Break, checkAccount } from './account.ts';
import {
  ARCHIVED_DIGEST,
  DELETED_DIGEST,
  deleteOldImage,
  inTurn,
  NAME_DELEGATED,
  OLD_DIGEST,
  pushImage,
  redeploy,
  stopTasks,
  ZONE_COPIED,
} from './aged.ts';

async function check(context: CheckContext, previous: Readiness = EMPTY_READINESS): Promise<Readiness> {
  const pending = (['images', 'name-servers'] as const).map(
    async (id) => [id, await getReadinessCheck(id).run(context)] as const,
  );
  return applyCheckResults(previous, new Map(await Promise.all(pending)), context.now, context.now);
}

const failReads = (context: CheckContext, why: ReadFailureKind, calls: RegExp): CheckContext => ({
  ...context,
  read: (request) =>
    calls.test(`${request.action}@${request.region} ${JSON.stringify(request.input)}`)
      ? Promise.reject(new ReadError(why, request.action, request.action, 'wait'))
      : context.read(request),
});

test.each<[string, boolean, Break[2]]>([
  ['a deleted digest beside running tasks', true, DELETED_DIGEST],
  ['a deleted digest at zero tasks', false, inTurn(DELETED_DIGEST, stopTasks(STANDBY))],
  ['an archived digest', false, ARCHIVED_DIGEST],
  ['an archived image that the tag names', true, ({ ecr }) => ecr.archiveImage(STANDBY, 'sha256:web')],
  ['an old digest', false, OLD_DIGEST],
  ['a copied zone', false, ZONE_COPIED],
])('%s holds an armed promote: %s', (_, holds, setup) =>
  checkAccount(setup, async (context) => {
    expect(findHoldingFinding(context.app, (await check(context)).findings) !== undefined).toBe(holds);
  }),
);

test.each([/Revisions/, /Revisions@us-east-1/, /Revisions@us-west-2/, /imageDigest/])(
  'a failed read that matches %s is not checked, in readiness and before a failback',
  (calls) =>
    checkAccount(pushImage(), async (context) => {
      for (const why of ['denied', 'silent', 'nonsense'] as const) {
        const failing = failReads(context, why, calls);
        expect(await check(failing)).toMatchObject({
          findings: [],
          notChecked: [expect.stringContaining('reused tag')],
        });
        expect((await runHomeChecks(failing)).filter(({ state }) => state !== 'out-of-reach')).toEqual([]);
      }
    }),
);

test('a failed read of a CNAME is not checked', () =>
  checkAccount(NAME_DELEGATED, async (context) => {
    expect(await check(failReads(context, 'silent', /CNAME/))).toMatchObject({
      findings: [],
      notChecked: ['which name servers resolvers query for example.com'],
    });
  }));

test('silence clears no finding, and a lost home hides no deleted digest', () =>
  checkAccount({ ...ZONE_COPIED, plant: DELETED_DIGEST }, async (context) => {
    const state = await check(context);
    expect(state.findings).toHaveLength(3);
    const silent = { ...failReads(context, 'silent', /Revisions/), findDelegations: async () => [] };
    expect((await check(silent, state)).findings).toMatchObject(state.findings);
    expect((await check(failReads(context, 'silent', /@us-east-1/))).findings[0]).toEqual(state.findings[0]);
  }));

test('unanswered reads of revisions stop no other read of ECS', () =>
  checkAccount(
    ({ world }) =>
      world.rules.push(({ action }) =>
        action === 'DescribeServiceRevisions'
          ? { kind: 'error', latency_ms: 0, status: 500, code: 'ServerException', message: 'failed' }
          : undefined,
      ),
    async (context) => {
      expect((await check(context)).findings).toEqual([]);
      expect((await check({ ...context, app: context.fleet['blog'] ?? context.app })).findings).toEqual([]);
    },
  ));

const RELEASE_AWAY = inTurn(stopTasks(HOME), pushImage(), redeploy(STANDBY));
test.each<[string, Break[2], readonly string[]]>([
  ['an old digest', RELEASE_AWAY, ['us-east-1 has another image of web than users have now']],
  ['a deleted digest', inTurn(RELEASE_AWAY, deleteOldImage(HOME)), ['us-east-1 cannot pull its image of web']],
  ['a new deployment', inTurn(RELEASE_AWAY, deleteOldImage(HOME), redeploy(HOME)), []],
])('a failback judges %s at home', async (_, setup, texts) => {
  expect(await checkAccount(setup, runHomeChecks)).toMatchObject(
    texts.map((what) => ({ what, fix: expect.stringContaining('--force-new-deployment') })),
  );
});

test('a deleted digest starts no task until a deployment is forced', () => {
  const expectTasks =
    (count: number) =>
    async ({ ecs, pass }: Account) => {
      ecs.setDesired(STANDBY, 'service/shop/web', 2);
      await pass(300);
      expect(ecs.runningTasks(STANDBY, 'shop', 'web')).toHaveLength(count);
    };
  return checkAccount(inTurn(DELETED_DIGEST, expectTasks(1), redeploy(STANDBY), expectTasks(2)), async (context) => {
    expect((await check(context)).findings).toEqual([]);
  });
});

test('the plans of both moves warn of a zone that the internet does not ask', async () => {
  const failures = await tellStory(buildShape(['no-db', 'ecs', 'record']), async (story) => {
    // The hosted zone names other servers than the resolvers do.
    const { operations } = story.world.route53.service;
    for (const action of ['GetHostedZone', 'ListResourceRecordSets']) {
      const answer = operations[action];
      Object.assign(operations, {
        [action]: (...args: Parameters<NonNullable<typeof answer>>) =>
          JSON.parse(JSON.stringify(answer?.(...args)).replaceAll('"ns-', '"ns-9')),
      });
    }
    await sampleLoad(story.world);
    await story.wait(1);
    const warning = /Users may not follow a move, because resolvers do not query the zone/;
    expect(await story.look('plan shop')).toContain('for example.com they query ns-');
    expect(await story.look('promote shop')).toMatch(warning);
    await story.run('promote shop');
    expect(await story.look('failback shop')).toMatch(warning);
  });
  expect(failures).toEqual([]);
});
