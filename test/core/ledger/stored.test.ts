import { expect, test } from 'vitest';
import type { Act } from '../../../core/aws/acts.ts';
import type { Note } from '../../../core/events/notes.ts';
import { parseStoredEvent } from '../../../core/ledger/stored.ts';
import { capacityAct, parseResource } from '../acts.ts';

/** What today's version makes of the data of an older event. */
const newer = (type: string, data: object): unknown => {
  const stored = { v: 2, stream: 'op#us-west-2#x', seq: 1, id: 'id', at: '', type, by: 'muster', data, prev: '' };
  return JSON.parse(JSON.stringify(parseStoredEvent(JSON.stringify(stored)).data));
};

const ARN = 'arn:aws:rds:us-west-2:111122223333:cluster:shop-usw2';
const worker = parseResource('eventbridge-rule nightly');

test.each<[string, Act]>([
  ['set ecs web in us-west-2 to min 4, desired 6, max 24', capacityAct('ecs web', 'us-west-2', [4, 6, 24])],
  ['set ec2 web in us-west-2 to desired 6', capacityAct('ec2 web', 'us-west-2', [undefined, 6, undefined])],
  [
    'set ecs web in us-east-1 to min 0, desired 0, max 24, scaling suspended',
    capacityAct('ecs web', 'us-east-1', [0, 0, 24], true),
  ],
  [
    'set ecs web in us-west-2 to min 4, desired 6, max 24 again; it was set back (scheduled action (nightly))',
    { ...capacityAct('ecs web', 'us-west-2', [4, 6, 24]), again: true, says: 'scheduled action (nightly)' } as Act,
  ],
  [`failover of shop to ${ARN}`, { kind: 'move-writer', method: 'failover', globalCluster: 'shop', target: ARN }],
  [`detach of shop to ${ARN}`, { kind: 'move-writer', method: 'detach', globalCluster: 'shop', target: ARN }],
  ['put the flag s3://b/a key', { kind: 'put-flag', flag: 's3://b/a key' }],
  ['remove the flag s3://b/k', { kind: 'remove-flag', flag: 's3://b/k' }],
  [
    'pin health check 5d1f (disabled and inverted: always unhealthy)',
    { kind: 'pin-health-check', healthCheck: '5d1f' },
  ],
  ['enable health check 5d1f: it watches the flag again', { kind: 'unpin-health-check', healthCheck: '5d1f' }],
  [
    'point shop.example.com (A, AAAA), www.example.com (A) at lb.example.com',
    {
      kind: 'point-names',
      names: [
        { name: 'shop.example.com', types: ['A', 'AAAA'] },
        { name: 'www.example.com', types: ['A'] },
      ],
      target: 'lb.example.com',
    },
  ],
  [
    'enable eventbridge-rule nightly (default/nightly-usw2) in us-west-2',
    { kind: 'enable-worker', worker, region: 'us-west-2', place: 'default/nightly-usw2' },
  ],
  ['disable eventbridge-rule nightly in us-east-1', { kind: 'disable-worker', worker, region: 'us-east-1' }],
  ['make listener arn:l forward to arn:t', { kind: 'forward-listener', listener: 'arn:l', targetGroup: 'arn:t' }],
  ['make listener arn:l answer users with 503', { kind: 'close-listener', listener: 'arn:l' }],
  ['delete the cluster shop-use1', { kind: 'delete-cluster', cluster: 'shop-use1' }],
  ['delete the empty global cluster shop', { kind: 'delete-global-cluster', globalCluster: 'shop' }],
  [
    'apply the infrastructure code that makes shop-use1, try 2',
    { kind: 'apply-code', cluster: 'shop-use1', attempt: 2 },
  ],
  ['the writer is in us-west-2', { kind: 'writer-seen', region: 'us-west-2' }],
  ['the operation ended', { kind: 'end-operation' }],
  ['something else', { kind: 'unknown', words: 'something else' }],
])('the version 2 text "%s" is upgraded to a structured act', (action, act) => {
  expect(newer('no-return', { step: 'verify', action, how: 'called' })).toEqual({ step: 'verify', act, how: 'called' });
});

test.each<[string, Note]>([
  ['Route 53 accepted the change /change/C1', { kind: 'record-change-accepted', change: '/change/C1' }],
  ['in step since 2026-11-20T23:14:00.000Z', { kind: 'in-sync', since: '2026-11-20T23:14:00.000Z' }],
  ['not in step any more: 3 s behind', { kind: 'out-of-sync', says: '3 s behind' }],
  [
    'AWS refuses the failover (InvalidState: busy (now)): Muster tries again for 3 minutes',
    { kind: 'move-refused', method: 'failover', minutes: 3, code: 'InvalidState', says: 'InvalidState: busy (now)' },
  ],
  [
    'AWS still refuses the failover (Busy: later)',
    { kind: 'move-refused', method: 'failover', code: 'Busy', says: 'Busy: later' },
  ],
  ['it is slow', { kind: 'unknown', words: 'it is slow' }],
])('the version 2 text "%s" is upgraded to a structured note', (words, note) => {
  expect(newer('step-noted', { step: 'verify', note: words })).toEqual({ step: 'verify', note });
});

test('upgrades a version 2 change to a structured resource with before and after states', () => {
  const change = { region: 'us-east-1', before: 'no rule of Muster', after: 'a first rule answers 503' };
  expect(newer('fence-acting', { action: 'x', change: { ...change, resource: 'listener arn:l' } })).toMatchObject({
    change: { resource: parseResource('listener arn:l'), region: 'us-east-1', before: 'open', after: 'closed' },
  });
});

test('upgrades a version 2 rollback event to lists of structured resources', () => {
  const done = ['ecs web in us-west-2, which was min 1, desired 1, max 2', 'ecs web in us-east-1 to desired 0'];
  const left = [
    'test record x.example.com in us-west-2, which was not there (no answer in 41.2 s)',
    'global cluster shop in us-west-2, which was writer arn:a (AccessDenied: no (really))',
    'ecs web in us-west-2: promote-shop-1 uses it now',
    'web in us-east-1 cannot be seen (no answer)',
  ];
  expect(newer('operation-undone', { done, left })).toEqual({
    done: [
      { resource: parseResource('ecs web'), region: 'us-west-2', value: 'min 1, desired 1, max 2' },
      { resource: parseResource('ecs web'), region: 'us-east-1', value: 'desired 0' },
    ],
    left: [
      {
        resource: parseResource('test-record x.example.com'),
        region: 'us-west-2',
        value: 'absent',
        why: { code: 'silent', says: 'no answer in 41.2 s' },
      },
      {
        resource: parseResource('global-cluster shop'),
        region: 'us-west-2',
        value: 'writer arn:a',
        why: { code: 'AccessDenied', says: 'AccessDenied: no (really)' },
      },
      { resource: parseResource('ecs web'), region: 'us-west-2', why: { code: 'in-use', operation: 'promote-shop-1' } },
      { resource: parseResource('ecs web'), region: 'us-east-1', why: { code: 'silent', says: 'no answer' } },
    ],
  });
});

test.each([3, 4, 5, 6, 7, 8])('an event of version %i is read unchanged', (v) => {
  const event = { v, type: 'step-noted', data: { step: 'verify', note: { kind: 'capacity-kept' } } };
  expect(parseStoredEvent(JSON.stringify(event))).toEqual(event);
});

test.each([
  [
    'step-done',
    { data: { writtenAt: null, checks: 3 } },
    { data: { checks: 3, starting: [], unseen: [], silent: [] } },
  ],
  [
    'readiness-changed',
    { state: { passed: [], findings: [{ verdict: 'fail', what: 'a key is off' }], told: ['fail: a key is off'] } },
    { state: { findings: [{ verdict: 'fail', id: 'a key is off', what: 'a key is off' }], told: [] } },
  ],
  ['operation-ended', { report: { rto_s: 300, drift: [] } }, { report: { rto_s: null, outage: null } }],
  [
    'operation-ended',
    {
      report: {
        drift: [],
        notes: [
          'capacity stays as it is',
          'the database endpoint changed: ...',
          'us-east-1 may wake up with its tasks and its old writer: check it before anyone uses it',
        ],
      },
    },
    { report: { toDo: ['the database endpoint changed: ...'] } },
  ],
])('an early %s event is upgraded with all current fields', (type, data, now) => {
  expect(newer(type, data)).toMatchObject(now);
});
