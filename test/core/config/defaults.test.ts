import { describe, expect, test } from 'vitest';
import { config, shop } from '../fixture.ts';

/** Written out, not derived: what holds where muster.yaml says nothing, since safety hangs on it. */
describe('missing settings have safe defaults', () => {
  const approvals = (written: object) =>
    config((raw) => {
      raw['approvals'] = written;
    }).approvals;

  test('two people must approve, and the request of an approver counts for a promote but not for a deletion', () => {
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

  test('a person is not an approver by default', () => {
    expect(config().people['dee']).toMatchObject({ approver: false });
  });

  test('the standby is pre-warmed and set back after an hour, and no task is replaced', () => {
    const app = shop();
    expect(app).toMatchObject({ prewarm: true, prewarmKept_minutes: 60, restartTasks: false, workers: [] });
    expect(app.listener).toBeUndefined();
  });

  test('a service runs in both regions, and is no worker', () => {
    expect(shop().services.map((one) => (one.kind === 'ecs' ? one.worker : undefined))).toEqual([false, false]);
  });
});

test('a worker must be identified in both regions', () => {
  const workers = shop(
    config((raw) => {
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
