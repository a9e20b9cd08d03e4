import { expect, test } from 'vitest';
import { callsFunction } from '../../../core/aws/workflows.ts';

test.each([
  ['"FunctionName":"pay"', true],
  ['"FunctionName": "pay:live"', true],
  ['"FunctionName" : "pay"', true],
  ['"FunctionName" :\n  "111122223333:function:pay"', true],
  ['"Resource" : "arn:aws:lambda:us-east-2:111122223333:function:pay:$LATEST"', true],
  ['"FunctionName" : "payroll"', false],
  ['"Comment" : "pay"', false],
])('a definition with %s calls the function pay: %s', (definition, isCalled) => {
  expect(callsFunction(`{${definition}}`, 'pay')).toBe(isCalled);
});
