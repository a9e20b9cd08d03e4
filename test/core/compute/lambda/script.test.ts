import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { LAMBDA_SCRIPT } from '../../../../core/compute/lambda/script.ts';

/** One function with provisioned concurrency, whose tags Lambda refuses. */
const FAKE_AWS = `
log() { echo "$*"; }
aws() {
  case $2 in
    put-function-concurrency) [ -n "$IS_REMOVED" ] || { echo InvalidParameterValueException >&2; return 1; } ;;
    list-provisioned-concurrency-configs) echo arn:aws:lambda:us-east-2:111122223333:function:pay:live 20 ;;
    delete-provisioned-concurrency-config) IS_REMOVED=yes ;;
    *) return 1 ;;
  esac
}`;

test.each([
  ['failover', 0, /pay:live in us-east-2\. Set it to 20.*removed: yes/s],
  ['switchover', 1, /^removed: \n$/],
])('in a %s, the stop of a function that takes no tag ends with %i', (method, status, output) => {
  const stop = `REGION=us-east-2 METHOD=${method} IS_REMOVED=''; lambda_stop pay; status=$?; echo "removed: $IS_REMOVED"; exit $status`;
  const result = spawnSync('bash', ['-uc', [LAMBDA_SCRIPT, FAKE_AWS, stop].join('\n')], { encoding: 'utf8' });
  expect([result.status, result.stdout]).toEqual([status, expect.stringMatching(output)]);
});
