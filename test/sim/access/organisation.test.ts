import { expect, test } from 'vitest';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { declined } from '../../../sandbox/rehearsal/scenarios/basic.ts';
import {
  oneApproverOnly,
  requesterApprovesSelf,
  twoAccountsOnePerson,
} from '../../../sandbox/rehearsal/scenarios/people.ts';
import { decidedAlone } from '../../../sandbox/rehearsal/scenarios/second-way.ts';
import { playScenario } from '../runs.ts';

const essence = async (scenario: Scenario) => {
  const { result } = await playScenario(scenario, 'organisation');
  const { outcome, approvals, steps, world } = result;
  return {
    outcome,
    approvals: approvals.map(({ by }) => by),
    steps: Object.fromEntries(steps.map(({ id, outcome: end }) => [id, end])),
    writer: world.writerRegion,
    traffic: world.trafficRegion,
  };
};

test.each([declined, oneApproverOnly, requesterApprovesSelf, twoAccountsOnePerson, decidedAlone])(
  '$name has the same outcome in a Slack Enterprise organisation as in a single workspace',
  async (scenario) => {
    const inOrganisation = { ...scenario, changes: { ...scenario.changes, inOrganisation: true } };
    expect(await essence(inOrganisation)).toEqual(await essence(scenario));
  },
);
