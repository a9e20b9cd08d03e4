import { afterEach, expect, test, vi } from 'vitest';
import { parseLoggedCall } from '../../../core/base/failed-call-log.ts';
import { FAILED_CALL_LOGGER } from '../../../lambdas/base/failed-calls.ts';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

/** Fails a call twice, and returns the log's lines in Lambda's JSON format. */
function failTwice(call: string, fields: object, functionName: string | null = 'muster-watch'): readonly string[] {
  vi.stubEnv('AWS_LAMBDA_FUNCTION_NAME', functionName ?? undefined);
  const info = vi.spyOn(console, 'info').mockImplementation(() => undefined);
  const [service, operation] = call.split(' ');
  const failure = {
    clientName: `${service}Client`,
    commandName: `${operation}Command`,
    error: Object.assign(new Error(), fields),
  };
  FAILED_CALL_LOGGER.error(failure);
  FAILED_CALL_LOGGER.error(failure);
  return info.mock.calls.map(([message]) => JSON.stringify({ level: 'INFO', message }));
}

test('a denial is logged once, with its action and without its text', () => {
  const message =
    'User: arn:aws:sts::111122223333:assumed-role/a/b is not authorized to perform: iam:PassRole on resource: shop with an explicit deny in a VPC endpoint policy';
  const lines = failTwice('ECS UpdateService', { name: 'AccessDeniedException', message });
  const denial = { action: 'iam:PassRole', policy: 'vpc-endpoint' };
  expect(lines.map(parseLoggedCall)).toEqual([
    { service: 'ECS', operation: 'UpdateService', code: 'AccessDeniedException', denial },
  ]);
  expect(lines.join()).not.toMatch(/shop|1111/);
});

test('a broken connection is logged with the system’s code', () => {
  expect(failTwice('RDS DescribeDBClusters', { code: 'ECONNRESET' }).map(parseLoggedCall)).toMatchObject([
    { code: 'ECONNRESET' },
  ]);
});

test.each([
  ['DynamoDB PutItem', 'ConditionalCheckFailedException'],
  ['S3 HeadObject', 'NotFound'],
  ['SFN SendTaskSuccess', 'TaskTimedOut'],
])('%s with %s is normal work, and is not logged', (call, name) => expect(failTwice(call, { name })).toEqual([]));

test('the command line logs nothing, because programs read its output', () => {
  expect(failTwice('KMS DescribeKey', { name: 'AccessDenied' }, null)).toEqual([]);
});
