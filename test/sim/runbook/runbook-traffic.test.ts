import { describe, expect, test } from 'vitest';
import { loadConfigOrExample } from '../../../cli/artifacts.ts';
import { splitByEntrance } from '../../../core/base/config/entrances.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import { renderRunbook } from '../../../core/runbook/runbook.ts';
import { recordsOf } from '../../../sandbox/rehearsal/led.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { withEntrances } from '../../../sandbox/rehearsal/scenarios/entrances.ts';
import { addIdleTargetGroup } from '../../../sandbox/world/idle-target-group.ts';
import { withZoneRole } from '../../../sandbox/world/zone-role.ts';
import { keepAwsLoaded } from '../../warm-aws.ts';
import { hasCli, openTerminal } from '../aws-terminal.ts';
import { SCRIPTED_VARIANTS, type ShopVariant } from '../unwatched-world.ts';

keepAwsLoaded();

/** Calls single functions of the scripts. Virtual time stands still meanwhile, so they must not wait. */
async function openScripts(variant: ShopVariant, changeFile = (config: Config): Config => config) {
  const terminal = await openTerminal(variant);
  const { config, world, shop, type } = terminal;
  const call = (script: string, line: string): Promise<string> => {
    const [functions] = (
      renderRunbook(changeFile(config), 'shop').find(({ name }) => name === script)?.text ?? ''
    ).split('# ---- Main steps');
    return type(`set +e\n${functions}\nwait_for() { shift 2; "$@" || :; }\n${line}\nexit 0`);
  };
  return { ...terminal, call, readSets: () => recordsOf(world, shop, world.clock.now_ms()) };
}

const getVariant = (name: string) => SCRIPTED_VARIANTS.find(([title]) => title === name)?.[1] as ShopVariant;

const IN_ANOTHER_ACCOUNT: ShopVariant = {
  config: (config) => withZoneRole(getVariant('record, cname').config(config)),
};

describe.runIf(hasCli)('traffic moves by the runbook scripts (run only where `aws` is installed)', () => {
  test.each([...SCRIPTED_VARIANTS, ['record, in another account', IN_ANOTHER_ACCOUNT] as const])(
    'the runbook scripts move users to the standby and back with the strategy `%s`',
    async (_, variant) => {
      const { app, call, locateUsers, readSets } = await openScripts(variant);
      const [before, regions] = [readSets(), await locateUsers()];
      await call('promote-dr.sh', 'route_to_standby');
      expect(await locateUsers()).toEqual([app.standby]);
      await call('force-home.sh', 'force_route_home');
      expect(await locateUsers()).toEqual(regions);
      expect(readSets()).toEqual(before);
      expect(await call('force-home.sh', 'check_traffic; is_routed_home && echo at home')).toContain('at home');
    },
  );

  test.each([
    ['failover', 2],
    ['failover-page', 0],
  ])(
    'promote-dr.sh keeps home’s health check only if SECONDARY is the standby: `%s` records',
    async (shape, checks) => {
      const { call, pass, readSets } = await openScripts(getVariant(`record, ${shape}`));
      await call('promote-dr.sh', 'route_to_standby');
      await pass(120);
      expect(JSON.stringify(readSets()).match(/HealthCheckId/g) ?? []).toHaveLength(checks);
    },
  );

  test.each([
    ['stop', 'the flag is there'],
    ['record, failover', 'does not follow the flag'],
  ])('with `mode: observe`, the runbook scripts move users through the existing records (%s)', async (name, said) => {
    const observed = changeShop(await loadConfigOrExample(), (shop) => ({
      ...shop,
      mode: 'observe',
      traffic: { ...shop.traffic, recordsInStack: false },
    }));
    const { app, call, locateUsers, readSets } = await openScripts(getVariant(name), () => observed);
    const before = readSets();
    expect(await call('promote-dr.sh', 'check_traffic; route_to_standby')).toContain(said);
    expect(await locateUsers()).toEqual([app.standby]);
    await call('failback.sh', 'check_traffic; route_home');
    expect(await locateUsers()).toEqual([app.home]);
    expect(readSets()).toEqual(before);
  });

  test('with `mode: observe`, the runbook scripts find a pair of CNAMEs, and use the flag', async () => {
    const variant = getVariant('stop, with CNAMEs');
    const observe = (config: Config): Config => changeShop(config, (shop) => ({ ...shop, mode: 'observe' }));
    const { app, call, locateUsers, readSets } = await openScripts(variant, observe);
    const before = readSets();
    expect(await call('promote-dr.sh', 'check_traffic; route_to_standby')).toContain('the flag is there');
    expect([await locateUsers(), readSets()]).toEqual([[app.standby], before]);
  });

  test.each(['record', 'stop, without its pair'])(
    'each entrance moves to its own target and back with `%s`',
    async (strategy) => {
      const variant = getVariant('record, failover');
      const observed = changeShop(withEntrances(2)(await loadConfigOrExample()), (shop) => ({
        ...shop,
        mode: 'observe',
        traffic: { ...shop.traffic, recordsInStack: false },
      }));
      const { app, call, type } = await openScripts(
        { ...variant, config: (config) => withEntrances(2)(variant.config(config)) },
        (config) => (strategy === 'record' ? config : observed),
      );
      const entrances = splitByEntrance(requireZone(app.traffic));
      const listSets = (): Promise<string> =>
        type(
          entrances
            .map(
              ({ hostedZoneId, record }) =>
                `aws route53 list-resource-record-sets --endpoint-url "$AWS_ENDPOINT_URL" --region us-east-1 --hosted-zone-id ${hostedZoneId} --output text --query "ResourceRecordSets[?Name=='${record}.'].[Name,AliasTarget.DNSName,HealthCheckId]"`,
            )
            .join('\n'),
        );
      const before = await listSets();
      await call('promote-dr.sh', 'check_traffic; route_to_standby; route_entrances route_to_standby');
      expect(new Set((await listSets()).match(/^\S+\t\S+/gm))).toEqual(
        new Set(entrances.map(({ record, standby }) => `${record}.\t${standby.target}.`)),
      );
      await call('failback.sh', 'check_traffic; route_home; route_entrances route_home');
      expect(await listSets()).toBe(before);
    },
    300_000,
  );

  test('promote-dr.sh names the target group that makes the standby’s accelerator endpoint unhealthy', async () => {
    const { app, call, pass, shop, world } = await openScripts(getVariant('accelerator'));
    addIdleTargetGroup(world, shop, app.standby);
    await pass(60);
    expect(await call('promote-dr.sh', 'check_traffic')).toMatch(
      /USERS MAY NOT FOLLOW.*: \S+targetgroup\/reports\S+$/m,
    );
    await expect(call('promote-dr.sh', 'wait_for() { shift 2; "$@"; }; route_to_standby')).rejects.toThrow(
      /target: arn:\S+targetgroup\/reports/,
    );
  });

  test('without a region header, promote-dr.sh confirms a move by the accelerator’s traffic dials', async () => {
    const { call } = await openScripts(getVariant('accelerator'));
    const output = await call(
      'promote-dr.sh',
      `REGION_HEADER=''; sleep() { :; }
      resolve_name() { case $2 in "$FROM_TARGET") echo 192.0.2.8 ;; "$TO_TARGET") echo 192.0.2.9 ;; *) echo "$USERS" ;; esac; }
      ask() { USERS=$1; if is_dns_switched; then echo '=moved'; else echo '=not'; fi; }
      ask 192.0.2.1; route_to_standby; ask 192.0.2.1; ask 192.0.2.8`,
    );
    expect(output.match(/^=\w+/gm)).toEqual(['=not', '=moved', '=not']);
  });

  test('failback.sh does not confuse the saved health checks of records with similar names', async () => {
    const { app, call, type, pass, readSets } = await openScripts(getVariant('record, failover'));
    const before = readSets();
    await call('promote-dr.sh', 'route_to_standby');
    await type(`printf 'www.${app.traffic.record}. A\\t["home"]\\tNone\\tFalse\\n' >>shop-home-sets.tsv`);
    await call('failback.sh', 'route_home');
    await pass(120);
    expect(readSets()).toEqual(before);
  });

  test.each(['failover', 'latency', 'weighted'])(
    'failback.sh routes users home without the file that the promote saved: %s',
    async (shape) => {
      const { call, type, pass, readSets } = await openScripts(getVariant(`record, ${shape}`));
      const listTargets = () => JSON.stringify(readSets()).replace(/"EvaluateTargetHealth":\w+/g, '');
      const before = listTargets();
      await call('promote-dr.sh', 'route_to_standby');
      await type('rm shop-home-sets.tsv');
      await pass(120);
      if (shape === 'weighted') await expect(call('failback.sh', 'route_home <<<7')).rejects.toThrow(/You typed '7'/);
      const output = await call('failback.sh', '{ check_traffic; route_home; } <<<1');
      expect(output.includes('cannot know which')).toBe(shape === 'weighted');
      await pass(120);
      expect(listTargets()).toBe(before);
    },
  );
});
