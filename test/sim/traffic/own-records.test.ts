import { expect, test } from 'vitest';
import { loadScenarioDeployment } from '../../../cli/artifacts.ts';
import { ownScenarios } from '../../../sandbox/rehearsal/scenarios/own.ts';
import {
  aliasRecord,
  aurora,
  draft,
  failover,
  getBalancerHost,
  HOME,
  STANDBY,
  web,
} from '../../cli/terraform-shapes.ts';
import { rehearseOrThrow } from '../rehearsed.ts';
import { parseConfigOrThrow } from '../small-file.ts';

test('a simulated promote moves discovered wildcard failover records that point to regional names', async () => {
  const { text } = await draft(
    ...web(),
    ...aurora(),
    aliasRecord('one', getBalancerHost(HOME)),
    aliasRecord('other', getBalancerHost(STANDBY)),
    aliasRecord('*', 'one.desk.example', failover('PRIMARY')),
    aliasRecord('*', 'other.desk.example', failover('SECONDARY')),
  );
  const config = parseConfigOrThrow(text);
  const scenario = ownScenarios(config, 'desk').find(({ name }) => name === 'planned');
  if (scenario === undefined) throw new Error('every application has the scenario planned');
  const { result } = await rehearseOrThrow({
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
