import { expect, test } from 'vitest';
import { findOwnershipMark } from '../../../core/readiness/external-dns.ts';

const HERITAGE = '"heritage=external-dns,external-dns/owner=main"';
const ENCRYPTED = `"${'q3+/'.repeat(30)}=="`;
const ADDRESSES = ['', 'shop.', 'api-shop.', 'shop-eu.', 'www.shop.', '\\052.app.'].map((head) => ({
  Name: `${head}example.com.`,
  Type: 'A',
  ResourceRecords: [],
}));

const isMarked = (record: string, head: string, Value: string = HERITAGE): boolean =>
  findOwnershipMark(
    [...ADDRESSES, { Name: `${head}.example.com.`, Type: 'TXT', ResourceRecords: [{ Value: '"v=spf1"' }, { Value }] }],
    record,
  ) !== undefined;

test.each([
  'shop',
  'a-shop',
  'AAAA-Shop',
  'cname-shop',
  'txtshop',
  'k8scname-shop',
  '_owner.a-shop',
  'cname-abc-.shop',
  'a-shop-txt',
  'shop-.cname',
])('the TXT record %s marks shop as owned by external-dns, and not the apex', (head) => {
  expect([isMarked('shop.example.com', head), isMarked('example.com', head)]).toEqual([true, false]);
});

test.each(['a-api-shop', 'api-shop', 'cname-shop-eu', 'a-www.shop', 'a-workshop', 'a-shopping', 'mx-shop', 'a-blog'])(
  'the TXT record %s does not mark shop as owned by external-dns',
  (head) => {
    expect(isMarked('shop.example.com', head)).toBe(false);
  },
);

test.each([
  ['example.com', 'owner-a'],
  ['*.app.example.com', 'a-\\052.app'],
  ['*.app.example.com', 'cname-any.app'],
])('%s is marked as owned by external-dns by the TXT record %s', (record, head) => {
  expect(isMarked(record, head)).toBe(true);
});

test.each([
  ['a-shop', '"heritage=exter" "nal-dns,external-dns/owner=main"', true],
  ['a-shop', ENCRYPTED, true],
  ['shop', ENCRYPTED, false],
  ['_verify.shop', ENCRYPTED, false],
  ['shop', '"heritage=mate"', false],
])('the TXT record %s with the value %s is an ownership mark of external-dns: %s', (head, value, expected) => {
  expect(isMarked('shop.example.com', head, value)).toBe(expected);
});
