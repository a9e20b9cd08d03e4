import { expect, test } from 'vitest';
import { parseConfig } from '../../../core/config/parse.ts';
import { requireValidConfig } from '../../../infra/config-file.ts';
import { withoutModes, withStopForMove } from '../../../sandbox/world/modes.ts';

const buildApp = (name: string, { traffic, ...changes }: Record<string, unknown> & { traffic?: object }) => ({
  home: 'us-east-1',
  standby: 'us-west-2',
  mode: 'observe',
  database: 'none',
  traffic: {
    strategy: 'record',
    hostedZoneId: 'Z0EXAMPLE',
    ...buildEntrance(name, String(changes['home'] ?? 'us-east-1')),
    ...traffic,
  },
  verify: { healthUrl: `https://${name}.example.com/` },
  ...changes,
});
const buildEntrance = (name: string, home = 'us-east-1') => ({
  record: `${name}.example.com`,
  home: { target: `${name}-1.${home}.elb.amazonaws.com` },
  standby: { target: `${name}-2.us-west-2.elb.amazonaws.com` },
});

function load(applications: object) {
  const slack = { team_id: 'T0EXAMPLE', app_id: 'A0EXAMPLE', channel: 'C0EXAMPLE' };
  const people = {
    ana: { name: 'Ana', slack: 'U0ANA', approver: true },
    bo: { name: 'Bo', slack: 'U0BO', approver: true },
  };
  return requireValidConfig(parseConfig(JSON.stringify({ version: 1, slack, people, applications })), 'muster.yaml');
}

test('below the mode move, a rehearsal plays stop for each plain record in us-east-1, in a valid file', () => {
  const written = load({ shop: buildApp('shop', {}), blog: buildApp('blog', { mode: 'drill' }) });
  const { applications } = load(withoutModes(withStopForMove(written)).applications);
  expect(Object.values(applications).map(({ traffic }) => traffic.strategy)).toEqual(['stop', 'stop']);
});

test.each([
  ['the mode move', { mode: 'move' }],
  ['another home', { home: 'us-east-2' }],
  ['a failover pair', { traffic: { routing: 'failover' } }],
  [
    'a further entrance',
    { traffic: { entrances: [{ ...buildEntrance('api'), healthUrl: 'https://api.example.com/' }] } },
  ],
  ['a zone in another account', { traffic: { zoneRole: 'arn:aws:iam::444455556666:role/read-zone' } }],
  [
    'both regions serving',
    { serves: 'both', traffic: { routing: 'latency', standbyCheckId: '7c9e6679-7425-40de-944b-e07fc1f90ae7' } },
  ],
  ['an accepted wait', { readiness: { leaveOut: [{ check: 'needs-home', why: 'we can wait for an hour' }] } }],
])('with %s, it keeps the record', (_, changes) => {
  const written = load({ shop: buildApp('shop', changes) });
  expect(withStopForMove(written)).toEqual(written);
});

test('two applications may each have a placeholder of their own, but never the same health check', () => {
  const withStop = (name: string, healthCheckId: string) =>
    buildApp(name, {
      traffic: { strategy: 'stop', flag: { bucket: 'flags', key: name }, healthCheckId, recordsInStack: false },
    });
  const id = '7c9e6679-7425-40de-944b-e07fc1f90ae7';

  expect(() => load({ shop: withStop('shop', 'pending-shop'), blog: withStop('blog', 'pending-blog') })).not.toThrow();
  expect(() => load({ shop: withStop('shop', id), blog: withStop('blog', id) })).toThrow(/healthCheckId/);
});
