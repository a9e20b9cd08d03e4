import { describe, expect, test } from 'vitest';
import { type Asked, evaluate, like, type Statement } from '../../simulator/aws/policy-evaluator.ts';

const TABLE = 'arn:aws:dynamodb:us-west-2:111122223333:table/muster-ledger';
const put = (stream?: string): Asked => ({
  action: 'dynamodb:PutItem',
  resource: TABLE,
  context: stream === undefined ? {} : { 'dynamodb:LeadingKeys': [stream] },
});
const votes: Statement = {
  Effect: 'Allow',
  Action: 'dynamodb:PutItem',
  Resource: TABLE,
  Condition: {
    'ForAllValues:StringLike': { 'dynamodb:LeadingKeys': ['vote#*'] },
    Null: { 'dynamodb:LeadingKeys': 'false' },
  },
};

const allowed = (statements: readonly Statement[], asked: Asked): boolean => evaluate(statements, asked).allowed;

test('a call without an Allow is denied', () => {
  expect(evaluate([], put('vote#1'))).toEqual({ allowed: false, why: 'no statement allows it' });
});

test('an explicit deny wins over every allow', () => {
  const deny: Statement = { Effect: 'Deny', Action: 'dynamodb:*', Resource: '*' };
  expect(evaluate([votes, deny], put('vote#1'))).toEqual({ allowed: false, why: 'explicit deny' });
});

describe('a permission for one ledger partition', () => {
  test('a permission for one partition does not cover another partition', () => {
    expect(allowed([votes], put('vote#promote-shop'))).toBe(true);
    expect(allowed([votes], put('op#promote-shop'))).toBe(false);
    expect(allowed([votes], put('xvote#promote-shop'))).toBe(false);
  });

  test('a Null condition stops ForAllValues from allowing a request without a partition key', () => {
    expect(allowed([votes], put())).toBe(false);
    const { Null: _, ...condition } = votes.Condition ?? {};
    expect(allowed([{ ...votes, Condition: condition }], put())).toBe(true);
  });

  test('a permission for one partition does not cover a request for two', () => {
    const both: Asked = { ...put(), context: { 'dynamodb:LeadingKeys': ['vote#1', 'op#1'] } };
    expect(allowed([votes], both)).toBe(false);
  });
});

test('a condition on a key that the request does not carry is not met', () => {
  const mac: Statement = {
    Effect: 'Allow',
    Action: 'kms:GenerateMac',
    Resource: '*',
    Condition: { StringEquals: { 'kms:MacAlgorithm': 'HMAC_SHA_256' } },
  };
  const asked: Asked = { action: 'kms:GenerateMac', resource: 'key', context: {} };
  expect(allowed([mac], asked)).toBe(false);
  expect(allowed([mac], { ...asked, context: { 'kms:MacAlgorithm': 'HMAC_SHA_256' } })).toBe(true);
  expect(allowed([mac], { ...asked, context: { 'kms:MacAlgorithm': 'HMAC_SHA_512' } })).toBe(false);
});

test('actions ignore case and resources do not', () => {
  const one: Statement = { Effect: 'Allow', Action: 'S3:getobject', Resource: 'arn:aws:s3:::Flags/key' };
  expect(allowed([one], { action: 's3:GetObject', resource: 'arn:aws:s3:::Flags/key', context: {} })).toBe(true);
  expect(allowed([one], { action: 's3:GetObject', resource: 'arn:aws:s3:::flags/key', context: {} })).toBe(false);
});

test('patterns use IAM’s wildcards, and a dot is literal', () => {
  expect(like('arn:aws:s3:::bucket/*', 'arn:aws:s3:::bucket/a/b')).toBe(true);
  expect(like('arn:aws:s3:::bucket/*', 'arn:aws:s3:::bucket')).toBe(false);
  expect(like('a?c', 'abc')).toBe(true);
  expect(like('a?c', 'ac')).toBe(false);
  expect(like('shop.example', 'shopxexample')).toBe(false);
});

test('an unknown condition operator throws instead of allowing the call', () => {
  const odd: Statement = { Effect: 'Allow', Action: '*', Resource: '*', Condition: { DateLessThan: { now: 'then' } } };
  expect(() => evaluate([odd], put('vote#1'))).toThrow('DateLessThan');
});
