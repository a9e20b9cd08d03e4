import { expect, test } from 'vitest';
import { getAliasTargetName, listAddressTypes } from '../../../core/aws/alias.ts';

const LOAD_BALANCERS = [
  'shop-1234.us-west-2.elb.amazonaws.com',
  'shop-0123456789abcdef.elb.us-west-2.amazonaws.com',
  'shop-1234.cn-north-1.elb.amazonaws.com.cn',
];

test('an alias to a load balancer has the prefix dualstack. only for IPv6', () => {
  for (const name of LOAD_BALANCERS) {
    expect(getAliasTargetName(name, 'A')).toBe(name);
    expect(getAliasTargetName(name, 'AAAA')).toBe(`dualstack.${name}`);
    expect(getAliasTargetName(`dualstack.${name}`, 'AAAA')).toBe(`dualstack.${name}`);
  }
});

test('an alias target other than a load balancer has the same name for IPv4 and IPv6', () => {
  for (const name of ['d111111abcdef8.cloudfront.net', 'elb.amazonaws.com.example.org']) {
    expect(getAliasTargetName(name, 'AAAA')).toBe(name);
  }
});

test('AAAA records are included only with `ipv6: true`', () => {
  expect(listAddressTypes({ ipv6: false })).toEqual(['A']);
  expect(listAddressTypes({ ipv6: true })).toEqual(['A', 'AAAA']);
});
