import { describe, expect, test } from 'vitest';
import { buildTestConfig, getShop } from '../fixture.ts';

/** Written out, not derived: what holds where muster.yaml says nothing, since safety hangs on it. */
describe('configuration defaults', () => {
  const approvals = (written: object) =>
    buildTestConfig((raw) => {
      raw['approvals'] = written;
    }).approvals;

  test('by default two approvals are required, and the requester counts except for deletions', () => {
    expect(approvals({})).toEqual({
      promote: { people: 2, requesterCounts: true, expires_minutes: 15, valid_minutes: 30, page_minutes: [3, 7] },
      delete: { people: 2, requesterCounts: false, expires_minutes: 15, valid_minutes: 30, page_minutes: [3, 7] },
    });
  });

  test('an approval rule that sets only the number of people keeps the other defaults', () => {
    expect(approvals({ promote: { people: 3 } }).promote).toEqual({
      people: 3,
      requesterCounts: true,
      expires_minutes: 15,
      valid_minutes: 30,
      page_minutes: [3, 7],
    });
  });

  test.each(['promote', 'delete'] as const)('writing some keys of approvals.%s changes no other key', (kind) => {
    const unwritten = approvals({});
    for (const [key, value] of Object.entries(unwritten[kind]))
      expect(approvals({ [kind]: { people: 2, [key]: value } })).toEqual(unwritten);
  });

  test('a person is not an approver by default', () => {
    expect(buildTestConfig().people['dee']).toMatchObject({ approver: false });
  });

  test('by default the standby is pre-warmed for an hour and tasks are not restarted', () => {
    const app = getShop();
    expect(app).toMatchObject({ prewarm: true, prewarmKept_minutes: 60, workers: [] });
    expect(app.listener).toBeUndefined();
  });

  test('a service is not a worker by default', () => {
    expect(getShop().services.map((one) => (one.kind === 'ecs' ? one.worker : undefined))).toEqual([false, false]);
  });
});

test('a worker’s event bus and schedule group default to `default`', () => {
  const workers = getShop(
    buildTestConfig((raw) => {
      raw.applications.shop['workers'] = [
        { kind: 'eventbridge-rule', name: 'nightly', home: { name: 'nightly' }, standby: { name: 'nightly-usw2' } },
        {
          kind: 'schedule',
          name: 'hourly',
          home: { name: 'hourly', roleName: 'jobs/hourly' },
          standby: { name: 'hourly', group: 'dr', roleName: 'hourly-dr' },
        },
      ];
    }),
  ).workers;
  expect(workers).toEqual([
    {
      kind: 'eventbridge-rule',
      name: 'nightly',
      home: { name: 'nightly', bus: 'default' },
      standby: { name: 'nightly-usw2', bus: 'default' },
    },
    {
      kind: 'schedule',
      name: 'hourly',
      home: { name: 'hourly', group: 'default', roleName: 'jobs/hourly' },
      standby: { name: 'hourly', group: 'dr', roleName: 'hourly-dr' },
    },
  ]);
});
