import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { rehearseCommand } from '../../../cli/rehearse/rehearse.ts';

describe('muster rehearse --explore', () => {
  afterEach(() => vi.restoreAllMocks());
  async function type(...args: string[]) {
    const [log, error] = (['log', 'error'] as const).map((name) => vi.spyOn(console, name).mockReturnValue());
    const status = await rehearseCommand(args);
    return { status, out: log?.mock.calls.join('\n') ?? '', err: error?.mock.calls.join('\n') ?? '' };
  }

  test('rehearse --explore runs the application given by --app and reports the number of runs', async () => {
    const { status, out } = await type('--explore', '1', '--config', 'muster.yaml', '--app', 'blog', '--json');
    expect([status, JSON.parse(out)]).toEqual([
      0,
      {
        runs: 1,
        failed: [],
        avoided: { all: expect.any(Number), helpable: expect.any(Number) },
        excused: expect.objectContaining({ overruled: 0 }),
      },
    ]);
  });

  test('rehearse --explore divides its runs among child processes', () => {
    const args = ['cli/muster.ts', 'rehearse', '--explore', '2', '--jobs', '2'];
    const { status, stdout } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 600_000 });
    expect([status, stdout]).toEqual([0, expect.stringMatching(/^2 passed, 0 failed$/m)]);
  });

  test('rehearse --explore logs its progress to a pipe, and prints its totals after Ctrl-C', async () => {
    const args = ['cli/muster.ts', 'rehearse', '--explore', '9', '--jobs', '1'];
    const child = spawn(process.execPath, args, { detached: true });
    const [progress] = await once(child.stderr, 'data');
    // A terminal sends the signal to the whole process group.
    process.kill(-Number(child.pid), 'SIGINT');
    const [out, [status]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
    expect(String(progress)).toBe('1 of 9 runs played, 0 failed\n');
    expect([status, out]).toEqual([130, expect.stringMatching(/after (\d) of 9 runs\.\n\1 passed, 0 failed\n$/)]);
  });

  test('rehearse --tell names the excuse that a run needs', async () => {
    const acts = [{ rest_min: 10, troubles: [{ what: 'standby-writes-fail', at: 'ended', lasts_min: 10 }] }];
    const { out } = await type('--tell', JSON.stringify({ seed: '1', acts }));
    expect(out).toMatch(/is excused by: later-fault\nEvery rule was met/);
  });

  test('the explorer measures the same downtime as its do-nothing baseline if nothing moves', async () => {
    const troubles = [
      { what: 'home-fails-60-percent', lasts_min: 5 },
      { what: 'home-lost', after_s: 360, lasts_min: 2 },
    ];
    const acts = [{ operation: 'unfence', notice_min: 9, waitsOut: true, troubles }];
    const { out } = await type('--tell', JSON.stringify({ seed: '1', acts }));
    const [, lost_min, twinLost_min] =
      /Writes failed for (\S+) minutes\. Without a move, .* for (\S+)\./.exec(out) ?? [];
    expect(Number(twinLost_min)).toBeCloseTo(0.6 * 5 + 2, 0);
    expect(lost_min).toBe(twinLost_min);
  });

  test('rehearse --tell prints the simulator’s true state together with the Slack messages', async () => {
    const { status, out } = await type('--tell', '{"seed":"1","acts":[{"isDisaster":true}]}');
    expect(out).toMatch(
      /TRUTH {2}home is lost.*SLACK .*APPROVAL NEEDED.*TRUTH .*users meet us-west-2 ok.*Every rule was met/s,
    );
    expect(status).toBe(0);
  });

  test('a promote after force-home.sh names the health check that keeps users at home', async () => {
    const acts = [
      { rest_min: 21, troubles: [{ what: 'standby-lost', at: 'ended', lasts_min: 12 }] },
      { isDisaster: true, troubles: [{ what: 'home-wakes', at: 'switch-traffic', after_s: 90 }] },
    ];
    const { out } = await type('--tell', JSON.stringify({ seed: '1', acts }));
    expect(out).toMatch(
      /keeps users at home\. To let them go, run aws route53 update-health-check .* --disabled --inverted/,
    );
  });

  test('a planned move keeps home serving users while it waits for a broken replica', async () => {
    const acts = [{ troubles: [{ what: 'replica-breaks', at: 'asked', lasts_min: 8 }] }];
    const { out } = await type('--tell', JSON.stringify({ seed: '1', setup: { replica: 'postgres' }, acts }));
    expect(out).toMatch(/Users would wait for the database.*replica-breaks ends.*users meet us-east-1 no-tasks/s);
    expect(out).not.toMatch(/no-tasks.*replica-breaks ends/s);
  });

  test.each([
    [['--explore', '0'], /--explore takes a whole number/],
    [['--explore', '5', '--seed', 'x'], /--seed takes a whole number/],
    [['--explore', '5', '--rule', 'heal'], /there is no rule 'heal'; did you mean 'heals'/],
    [['--explore', '5', '--with', 'ecs-silnt'], /no run has 'ecs-silnt'; did you mean 'ecs-silent'/],
    [['--tell', '{"seed":'], /no JSON/],
    [['--tell', '{"seed":"1","acts":[{"people":"dance"}]}'], /acts\.0\.people/],
    [['--tell', 'no-such-run.json'], /no-such-run\.json is not there/],
  ])('muster rehearse rejects the arguments %j as a usage error', async (args, why) => {
    const { status, err } = await type(...args);
    expect([status, err]).toEqual([2, expect.stringMatching(why)]);
  });
});
