import { describe, expect, test } from 'vitest';
import type { ApplicationConfig, ServiceConfig } from '../../core/base/config/schema.ts';
import { type Answers, HOME, play, SILENT, STANDBY, shop } from './runbook-answers.ts';
import { hasDig, startResolver } from './runbook-dig.ts';

const THROTTLED = '!An error occurred (ThrottlingException) when calling the operation: Rate exceeded';

describe.each([
  ['promote-dr.sh', 'fence', STANDBY, 'us-east-1'],
  ['promote-dr.sh', 'idle', STANDBY, 'us-east-1'],
  ['failback.sh', 'idle', HOME, 'us-west-2'],
  ['force-home.sh', 'fence', HOME, 'us-west-2'],
])('%s %s', (script, action, writer, source) => {
  const moved: Answers = {
    'describe-db-clusters.us-east-1': `${HOME}\tavailable\tshop-use1.example\taurora-postgresql`,
    'describe-global-clusters': `available\tNone\t${writer}\t${writer}\tNone\tconnected\tNone\t2`,
  };
  const ledElsewhere = { ...moved, [`dig.${shop.traffic.record}`]: '198.51.100.10' };

  test('the script scales down the old region without asking once writer and DNS have moved', () => {
    expect(play(script, [action], '', moved).changes).toContain(`update-service ${source}`);
  });

  test('the script asks before scaling down if DNS does not point to the new region', () => {
    const { code, said, changes } = play(script, [action], '', ledElsewhere);
    expect([code, said, changes]).toEqual([1, expect.stringContaining('is NOT SEEN to point to'), []]);
    expect(play(script, [action], source, ledElsewhere).changes).toContain(`update-service ${source}`);
  });

  test.each([
    ['www.shop.example.com', 'www.shop.example.com'],
    ['*.shop.example.com', 'muster-check.shop.example.com'],
  ])('the script asks before scaling down if the additional DNS name %s has not moved', (name, lagging) => {
    const traffic = { ...shop.traffic, names: [name, 'last.example.com'] };
    const answers = { ...moved, [`dig.${lagging}`]: '198.51.100.10' };
    const { said, changes } = play(script, [action], '', answers, { ...shop, traffic });
    expect([said, changes]).toEqual([expect.stringContaining(`${lagging} is NOT SEEN to point to`), []]);
  });
});

describe('the fence before a detach', () => {
  const capacity = { min: 2, desired: 2, max: 2 };
  const batch: ServiceConfig = {
    kind: 'ec2',
    name: 'batch',
    home: { group: 'b1' },
    standby: { group: 'b2' },
    active: capacity,
    idle: capacity,
  };
  const app: ApplicationConfig = {
    ...shop,
    services: [...shop.services, batch],
    fence: { listeners: ['arn:listener'] },
  };
  const detach = (answers: Answers): ReturnType<typeof play> =>
    play('promote-dr.sh', ['detach'], 'us-west-2', { 'describe-auto-scaling-groups': '2\t2\t2', ...answers }, app);

  test.each<[string, Answers]>([
    ['is throttled', { 'describe-services.us-east-1': THROTTLED }],
    ['is deleted', { 'describe-services.us-east-1': '0\t0\tINACTIVE' }],
    ['times out after another has responded', { 'describe-services.then': SILENT }],
  ])('promote-dr.sh continues fencing home and warns of two writers if one service %s', (_, answers) => {
    const { said, changes } = detach(answers);
    expect(said).toMatch(/is NOT FENCED[\s\S]*TWO REGIONS MAY WRITE/);
    expect(changes.slice(-2)).toEqual(['update-auto-scaling-group us-east-1', 'create-rule us-east-1']);
  });

  test.each<[string, Answers, boolean]>([
    ['everything has ended', {}, false],
    ['a task is still stopping', { 'describe-tasks': '1' }, true],
    ['its tasks cannot be listed', { 'list-tasks': THROTTLED }, true],
  ])(
    'promote-dr.sh warns of two writers unless all home tasks are known to have stopped: %s',
    (_, answers, isAsked) => {
      const tasks = Array.from({ length: 101 }, (_, nth) => `task${nth}`).join('\t');
      const counts = { 'describe-services.us-east-1': '0\t0\tACTIVE', 'list-tasks': tasks, 'describe-tasks': '0' };
      const { said, calls } = play('promote-dr.sh', ['detach'], 'us-west-2', { ...counts, ...answers });
      expect(said.includes('TWO REGIONS MAY WRITE')).toBe(isAsked);
      expect(calls).not.toContain('task99 task100');
    },
  );

  test('promote-dr.sh stops calling an unresponsive home after the first timeout', () => {
    const { calls, changes } = detach({ 'describe-services.us-east-1': SILENT });
    expect(calls.match(/^\S+ \S+ us-east-1/gm)).toEqual(['ecs describe-services us-east-1']);
    expect(changes[0]).toBe('remove-from-global-cluster us-west-2');
  });

  test('promote-dr.sh leaves the maximum capacity unchanged if it cannot read the scaling bounds', () => {
    const { calls } = detach({
      'describe-scalable-targets': THROTTLED,
      'describe-auto-scaling-groups.then': THROTTLED,
    });
    expect(calls).toContain('--min-capacity 0 --suspended-state DynamicScalingInSuspended=true');
    expect(calls).toContain('--min-size 0 --desired-capacity 0');
    expect(calls).not.toContain('--max-');
  });

  test.each([
    ['cannot be read', THROTTLED],
    ['are several', 'arn:targetgroup/shop\tarn:targetgroup/blog'],
  ])('promote-dr.sh does not block a listener whose target groups %s', (_, groups) => {
    const { said, changes } = detach({ 'describe-rules': '', 'describe-rules.then': groups });
    expect(said).toContain('no user is turned away there');
    expect(changes).not.toContain('create-rule us-east-1');
  });
});

describe.runIf(hasDig)('CNAME resolution with the real dig', () => {
  const { record, home, standby } = shop.traffic;
  const CDN = 'edge.cdn.example';
  const hosts = [home.target, standby.target, CDN].map((name, nth) => `--host-record=${name},192.0.2.${nth + 1}`);

  test.each([
    [standby.target, undefined, true],
    [home.target, undefined, false],
    [CDN, 'x-region: us-west-2', true],
    [CDN, 'x-region: us-east-1', false],
    [CDN, 'other-x-region: us-west-2', false],
    [CDN, 'x-region: planted-password', false],
    [standby.target, 'x-region: us-east-1', false],
  ])(
    'promote-dr.sh detects whether users have moved, given a CNAME to %s and the header %s',
    async (target, header, hasMoved) => {
      const answers = {
        'dig.sh': await startResolver([...hosts, `--cname=${record},${target}`]),
        'describe-global-clusters': `available\tNone\t${STANDBY}\t${STANDBY}\tNone`,
        curl: `HTTP/2 503\r\n${header}\r\n\r\n503`,
      };
      const app = { ...shop, verify: { ...shop.verify, ...(header && { regionHeader: 'X-Region' }) } };
      const { said, changes } = play('promote-dr.sh', ['idle'], '', answers, app);
      expect([/NOT SEEN.* answers 192\.0\.2\./.test(said), changes.length > 0]).toEqual([!hasMoved, hasMoved]);
      expect(said).not.toContain('planted-password');
    },
  );
});

test.runIf(hasDig).each([
  ['promote-dr.sh', 'execute-api', 'us-west-2.compute', true],
  ['promote-dr.sh', 'execute-api', 'compute-1', false],
  ['promote-dr.sh', 'elb', 'us-west-2.compute', false],
  ['failback.sh', 'execute-api', 'compute-1', true],
])('%s with targets of %s takes a reverse name in %s for moved users: %s', async (script, service, zone, hasMoved) => {
  const toTarget = (side: 'home' | 'standby') => ({
    zoneId: 'Z0TARGET',
    target: `d-1.${service}.${shop[side]}.amazonaws.com`,
  });
  const traffic = { ...shop.traffic, home: toTarget('home'), standby: toTarget('standby') };
  const writer = script === 'failback.sh' ? HOME : STANDBY;
  const answers = {
    'dig.sh': await startResolver([
      `--address=/${traffic.record}/192.0.2.1`,
      '--address=/amazonaws.com/192.0.2.2',
      `--ptr-record=1.2.0.192.in-addr.arpa,ec2-192-0-2-1.${zone}.amazonaws.com`,
    ]),
    'describe-db-clusters.us-east-1': `${HOME}\tavailable\tshop-use1.example\taurora-postgresql`,
    'describe-global-clusters': `available\tNone\t${writer}\t${writer}\tNone\tconnected\tNone\t2`,
  };
  const { said, changes } = play(script, ['idle'], '', answers, { ...shop, traffic });
  expect([said.includes('NOT SEEN'), changes.length > 0]).toEqual([!hasMoved, hasMoved]);
});
