import { expect, test } from 'vitest';
import type { TrafficObserved } from '../../../core/aws/topology.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import { findHomeDatabaseRisk } from '../../../core/deploy-check/home-database.ts';
import { buildTopology, getShop, listMembers, observedDatabase, observedService } from '../fixture.ts';

const silent = unknown('no answer');
const sendTo = (answer: TrafficObserved['answer']) => known({ answer, addresses: [] });
const parted = known(observedDatabase({ members: listMembers('standby').filter(({ isWriter }) => isWriter) }));
const follow = (synchronization: string) =>
  known(observedDatabase({ members: listMembers('standby').map((member) => ({ ...member, synchronization })) }));
const deleted = known(
  observedDatabase({ members: [], standbyCluster: unknown('not found', 'DBClusterNotFoundFault') }),
);
const started = [known(observedService({ desired: 20 }))];

test.each<[string, Parameters<typeof buildTopology>[1], string | undefined]>([
  ['the writer at home, and users in the standby', { traffic: sendTo('standby') }, undefined],
  ['no database', { database: undefined, traffic: sendTo('standby') }, undefined],
  ['a home that follows', { database: follow('connected'), traffic: sendTo('standby') }, undefined],
  ['a home that is yet to follow', { database: follow('pending-resync'), traffic: sendTo('standby') }, 'old-database'],
  ['a separate writer with some users', { database: parted, traffic: sendTo('mixed') }, 'old-database'],
  ['a separate writer with started services', { database: parted, standbyServices: started }, 'old-database'],
  ['a separate writer that nothing uses', { database: parted }, undefined],
  ['a separate writer, and no DNS', { database: parted, traffic: silent }, 'unobserved'],
  ['a separate writer, and no counts', { database: parted, standbyServices: [silent] }, 'unobserved'],
  ['no database in the standby, and no DNS', { database: deleted, traffic: silent }, undefined],
  ['no RDS, and users at home', { database: silent }, undefined],
  ['no RDS, and started services', { database: silent, standbyServices: started }, 'unobserved'],
  ['no RDS, and no DNS', { database: silent, traffic: silent }, 'unobserved'],
])('the risk of a deployment to home with %s', (_, change, risk) => {
  expect(findHomeDatabaseRisk(getShop(), buildTopology('healthy', change))).toBe(risk);
});

test.each([
  [known(observedDatabase()), undefined],
  [silent, undefined],
  [parted, 'old-database'],
])('users in both regions suggest no move if both serve (%#)', (observed, risk) => {
  const both = buildTopology('healthy', { database: observed, traffic: sendTo('mixed'), standbyServices: started });
  expect(findHomeDatabaseRisk({ ...getShop(), serves: 'both' }, both)).toBe(risk);
});
