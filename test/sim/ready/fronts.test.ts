import { expect, test } from 'vitest';
import { json, withHeaders } from '../../../sandbox/application/answers.ts';
import { lastOf } from '../../../sandbox/rehearsal/scenarios/failback.ts';
import { NetworkFailure } from '../../../simulator/wire.ts';
import { deployManual, toManual } from './manual-team.ts';
import { readView, toVerdict, typeCommand } from './slack-views.ts';
import { deployTeam, type Team } from './team.ts';

const REMEDY = 'use a public one from ACM';

/** Replaces the answers that Muster gets from these regions. Undefined stands for the CDN. */
function intercept(
  { app: { application, config } }: Team,
  regions: readonly (string | undefined)[],
  answer: () => ReturnType<typeof json>,
): void {
  const { hostAt } = application;
  application.hostAt = (address) => {
    const host = hostAt(address);
    const region = [config.home, config.standby].find((one) => one === host?.region);
    if (host === undefined || !regions.includes(region)) return host;
    return {
      ...host,
      respond: (request) => (request.headers['user-agent'] === 'muster-verify' ? answer() : host.respond(request)),
    };
  };
}

const failTls = (code: string) => (): never => {
  throw new NetworkFailure(code, code);
};
const deployBehindCdn = (closed: '403' | 'drop'): Promise<Team> =>
  deployTeam({ file: 'cloudfront', edit: (text) => text.replace(/ +headers:.*\n/, ''), changes: { closed } });

test('the status names the remedy for certificates that only the proxy trusts', async () => {
  const team = await deployManual(true, { keys: { mode: 'observe', verify: { regionHeader: 'x-region' } } });
  expect(toVerdict(await readView(team, 'status'))).toBe('ready');

  intercept(team, [team.app.config.home, team.app.config.standby], failTls('UNABLE_TO_VERIFY_LEAF_SIGNATURE'));
  await team.pass(300);
  const status = await readView(team, 'status');
  expect([toVerdict(status), status]).toEqual(['not-ready', expect.stringContaining(REMEDY)]);
});

test('a self-signed standby behind a CDN is not taken for a closed one', async () => {
  const team = await deployBehindCdn('403');
  intercept(team, [team.app.config.standby], failTls('DEPTH_ZERO_SELF_SIGNED_CERT'));
  await team.pass(360);
  await team.runChecks();

  const status = await readView(team, 'status');
  expect([toVerdict(status), status]).toEqual(['not-ready', expect.stringContaining(REMEDY)]);
});

test.each([
  [503, 'users get errors'],
  [504, 'users get no answer'],
])('a CDN’s %i for a lost home is judged as: %s', async (status, expected) => {
  const team = await deployBehindCdn('drop');
  await team.pass(70);
  intercept(team, [undefined], () => withHeaders(json(status, {}), { server: 'Varnish', 'x-cache': 'MISS' }));
  team.world.lose(team.app.config.home);
  await team.pass(150);

  expect(await typeCommand(team, 'plan pay', 25)).toContain(expected);
});

test.each([
  [{ server: 'awselb/2.0' }, 'not-ready'],
  [{}, 'ready'],
])('a cold standby’s 404 with the headers %j leaves it %s', async (headers, verdict) => {
  const team = await deployTeam({
    file: 'aurora',
    edit: (text) => text.replace('idle: { min: 1, desired: 1', 'idle: { min: 0, desired: 0'),
    keys: { readiness: { leaveOut: [{ check: 'standby-seen', why: 'in place of a drill' }] } },
  });
  await team.runChecks();
  intercept(team, [team.app.config.standby], () => withHeaders(json(404, {}), headers));
  await team.pass(70);

  expect(toVerdict(await readView(team, 'status'))).toBe(verdict);
});

test('a name at another DNS provider can be drilled although a neighbour’s hosted zone has its domain', async () => {
  const team = await deployManual(false, { edit: (text) => toManual(text).replaceAll('example.com', 'example.net') });
  await team.drill();
  expect(lastOf(team.world, 'drill', team.app.name)?.ended?.outcome).toBe('succeeded');
});
