import { describe, expect, test } from 'vitest';
import {
  MEANS_CHECK_IDS,
  NAMED_PART_CHECK_IDS,
  PROTECTION_CHECK_IDS,
  READINESS_CHECK_IDS,
} from '../../../core/base/readiness-ids.ts';
import { READINESS_READ_ACTIONS, type ReadAction } from '../../../core/checks/actions.ts';
import { listNotChecked, type ReadAws, ReadError, runCheckSafely } from '../../../core/checks/check.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { HEALTHY_ANSWERS } from './healthy.ts';
import { fakeAnswers, NOW, ready, runCheckWith, verdicts } from './world.ts';

/** Which of the answers that it needs a check asks for. */
async function asked(id: (typeof READINESS_CHECK_IDS)[number]): Promise<ReadonlySet<ReadAction>> {
  const actions = new Set<ReadAction>();
  const answers = fakeAnswers(HEALTHY_ANSWERS);
  const read: ReadAws = (question) => {
    actions.add(question.action);
    return answers(question);
  };
  const app = ready();
  await getReadinessCheck(id).run({ appName: 'shop', app, fleet: { shop: app }, read, now: NOW });
  return actions;
}

// test/sim/broken-standby has the checks of the parts that muster.yaml names.
// The example has no Auto Scaling group (checks.ec2.test.ts), no steps of its own (checks/own-steps.test.ts), is not armed,
// and serves from home. It has no driver (checks.drivers.test.ts), and no deployed Muster (test/sim/access/own-means.test.ts).
// A failed read never makes `execution-roles` unknown (test/core/compute/ecs/checks/execution-roles.test.ts),
// or the two checks of core/readiness/requests/.
// Nor does it make `service-settings` unknown (checks.service-settings.test.ts), or `other-services`
// (checks/other-services.test.ts).
// The example runs on Fargate, so `hosts` does not apply (test/core/compute/ecs/checks/hosts.test.ts).
// Nor does `functions` (test/sim/broken-standby/functions.ts).
// `standby-write` reads nothing from AWS (test/sim/ready/standby-write.test.ts).
describe.each(
  READINESS_CHECK_IDS.filter(
    (id) =>
      id !== 'launch-templates' &&
      !MEANS_CHECK_IDS.includes(id) &&
      id !== 'hosts' &&
      id !== 'functions' &&
      id !== 'own-steps' &&
      id !== 'execution-roles' &&
      id !== 'service-settings' &&
      id !== 'name-certificates' &&
      id !== 'listener-rules' &&
      id !== 'other-services' &&
      !NAMED_PART_CHECK_IDS.includes(id) &&
      id !== 'read-replica' &&
      id !== 'isolation' &&
      id !== 'armed' &&
      id !== 'standby-write' &&
      id !== 'both-regions' &&
      id !== 'traffic-switch' &&
      id !== 'switches' &&
      id !== 'count-drivers',
  ),
)('the readiness check %s', (id) => {
  const check = getReadinessCheck(id);

  test('the check passes for a ready standby and has a title and a rationale', async () => {
    expect(new Set(await verdicts(check, HEALTHY_ANSWERS))).toEqual(new Set(['pass']));
    expect(check.title).toMatch(/^[A-Z].{5,}[^.]$/);
    expect(check.why).toMatch(/^[A-Z].{20,}\.$/);
  });

  test('the check does not pass if an AWS call is denied, hangs or returns malformed data', async () => {
    const app = ready();
    for (const action of await asked(id)) {
      // The tags are then compared instead (test/sim/broken-standby/aged.test.ts).
      if (action === 'ecs:DescribeServiceRevisions') {
        expect(id).toBe('images');
        expect(listNotChecked(await runCheckWith(check, { ...HEALTHY_ANSWERS, [action]: {} })).join()).toContain(
          action,
        );
        continue;
      }
      // `database-proxies` makes the same reads, and reports their failure.
      if (id === 'database-names' && action.startsWith('rds:DescribeDBProxy')) {
        const outcomes = await runCheckWith(check, { ...HEALTHY_ANSWERS, [action]: {} });
        expect(listNotChecked(outcomes).join()).toContain('because a read failed');
        continue;
      }
      // An automatic failover needs nothing of home's backlog.
      if (id === 'queues' && action === 'sqs:GetQueueAttributes') {
        const outcomes = await runCheckWith(check, { ...HEALTHY_ANSWERS, [action]: {} });
        expect(listNotChecked(outcomes)).toContain('the backlog of orders, because a read failed');
        continue;
      }
      for (const why of ['denied', 'silent'] as const) {
        const answers = fakeAnswers(HEALTHY_ANSWERS);
        const read: ReadAws = (question) =>
          question.action === action ? Promise.reject(new ReadError(why, action, why, 'wait')) : answers(question);
        const all = await runCheckSafely(() =>
          check.run({ appName: 'shop', app, fleet: { shop: app }, read, now: NOW }),
        );
        if (action === 'kms:ListGrants' && why === 'denied') {
          expect(all).toEqual([{ verdict: 'pass', notChecked: expect.stringContaining(action) }]);
          continue;
        }
        expect(
          all.map(({ verdict }) => verdict),
          `${action} ${why}`,
        ).toContain('unknown');
      }
      // WAF's empty answer means that there is no web ACL. ECS's means that the service is missing.
      const answer = action === 'wafv2:GetWebACLForResource' ? { WebACL: {} } : {};
      const outcomes = await runCheckWith(check, { ...HEALTHY_ANSWERS, [action]: answer });
      const isSaidMissing =
        action === 'ecs:DescribeServices' && PROTECTION_CHECK_IDS.includes(id) && listNotChecked(outcomes).length > 0;
      expect(isSaidMissing || outcomes.some(({ verdict }) => verdict !== 'pass'), `${action} answers nonsense`).toBe(
        true,
      );
    }
  });
});

test('every AWS action that readiness may call is used by a check', async () => {
  const all = await Promise.all(
    READINESS_CHECK_IDS.filter((id) => ![...NAMED_PART_CHECK_IDS, ...MEANS_CHECK_IDS].includes(id)).map(asked),
  );
  // The example has no Auto Scaling group (checks.ec2.test.ts). Its quota was raised once, and it moves by a flag (checks.verdicts.test.ts).
  // It names no listener (test/sim/moves/controllers.test.ts), and has no blue/green deployment.
  // test/sim/broken-standby/protections.test.ts lists the protections, and rotation.test.ts a secret's versions.
  // It has no rule that is off in the standby (checks/unlisted-rules.test.ts).
  const others = READINESS_READ_ACTIONS.filter(
    (action) =>
      !/^autoscaling:|DefaultServiceQuota$|RoutingControlState$|HealthCheckStatus$|DescribeTags$|SetProtections$|SecretVersionIds$|TargetsByRule$|GroupAttributes$/.test(
        action,
      ),
  );
  expect([...new Set(all.flatMap((one) => [...one]))].toSorted()).toEqual(
    [...others, 'iam:SimulatePrincipalPolicy', 'lambda:ListFunctions', 'states:ListStateMachines'].toSorted(),
  );
});
