import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ROOT } from '../contract/sources.ts';

const source = readFileSync(`${ROOT}examples/stop.tf`, 'utf8');

test('examples/stop.tf waits for health check data, then creates PRIMARY before SECONDARY', () => {
  const records = source.matchAll(/^resource "aws_route53_record" "(\w+)" \{\n(?: {2}depends_on = \[(.*?)\])?/gm);
  expect(Object.fromEntries([...records].map(([, name, dependency]) => [name, dependency]))).toEqual({
    primary: 'terraform_data.check_has_data',
    secondary: 'aws_route53_record.primary',
    primary_ipv6: 'terraform_data.check_has_data',
    secondary_ipv6: 'aws_route53_record.primary_ipv6',
  });
});

test('examples/stop.tf waits for the health check’s failure threshold plus three minutes', () => {
  const readNumber = (pattern: RegExp): number => Number(pattern.exec(source)?.[1]);
  const settleTime_s = readNumber(/^ +request_interval += (\d+)/m) * readNumber(/^ +failure_threshold += (\d+)/m);
  expect(readNumber(/"sleep (\d+)"/)).toBeGreaterThanOrEqual(settleTime_s + 180);
});
