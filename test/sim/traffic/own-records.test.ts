import { expect, test } from 'vitest';
import { loadScenarioDeployment } from '../../../cli/artifacts.ts';
import { ownScenarios } from '../../../sandbox/rehearsal/scenarios/own.ts';
import { alias, aurora, draft, failover, HOME, host, STANDBY, web } from '../../cli/terraform-shapes.ts';
import { rehearsed } from '../rehearsed.ts';
import { readText } from '../small-file.ts';

test('a simulated promote moves discovered wildcard failover records that point to regional names', async () => {
  const { text } = await draft(
    ...web(),
    ...aurora(),
    alias('one', host(HOME)),
    alias('other', host(STANDBY)),
    alias('*', 'one.desk.example', failover('PRIMARY')),
    alias('*', 'other.desk.example', failover('SECONDARY')),
  );
  const config = readText(text);
  const scenario = ownScenarios(config, 'desk').find(({ name }) => name === 'planned');
  if (scenario === undefined) throw new Error('every application has the scenario planned');
  const { result } = await rehearsed({
    scenario,
    seed: '1',
    ...(await loadScenarioDeployment(config, scenario, 'direct')),
  });
  const pair = (primary: string) => [
    { Failover: 'PRIMARY', AliasTarget: { DNSName: `${primary}.desk.example.` } },
    { Failover: 'SECONDARY', AliasTarget: { DNSName: 'other.desk.example.' } },
  ];
  expect(result).toMatchObject({ outcome: 'succeeded', records: { before: pair('one'), after: pair('other') } });
});
