import { expect, test } from 'vitest';
import { formatDoctorReport } from '../../../cli/doctor/report-text.ts';
import { requestTestPage } from '../../../cli/doctor/test-page.ts';
import { fakeAws } from '../../lambdas/aws.ts';

const topicArn = 'arn:aws:sns:us-west-2:111122223333:pages';
const subscribed = (count: number) => ({ Attributes: { SubscriptionsConfirmed: String(count) } });

test.each([
  ['closes the incident muster-test in 60 s', 200, 'sent', subscribed(1), true],
  ['Not checked: whether a phone rings', 200, 'sent', new Error('denied'), true],
  ['no confirmed subscriber', 200, 'sent', subscribed(0), false],
  ['cannot close its incident', 200, 'sent-stays-open', subscribed(1), true],
  ['did not accept the test page: no key', 200, 'failed', {}, false],
  ['no one was paged', 200, 'an outcome of another version', {}, false],
  ['paging was not tested', 403, '', {}, false],
])('doctor --page says "%s"', async (text, status, outcome, GetTopicAttributes, isReady) => {
  fakeAws({ GetTopicAttributes });
  const report = await requestTestPage(async () => ({
    url: new URL('https://muster.example.com/'),
    region: 'us-west-2',
    loadCredentials: async () => ({ accessKeyId: 'a', secretAccessKey: 'b' }),
    now_ms: () => 0,
    sleep: async () => undefined,
    createId: () => 'id',
    send: async () => ({ status, text: JSON.stringify({ data: { outcome, topicArn, error: 'no key' } }) }),
  }));
  expect(formatDoctorReport(report, { isVerbose: true })).toContain(text);
  expect(report.ready).toBe(isReady);
});
