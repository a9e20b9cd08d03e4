import { expect, test } from 'vitest';
import { formatScenarioList } from '../../../cli/rehearse/scenario-list.ts';
import { DRILL_SCENARIOS, FAILBACK_SCENARIOS, PROMOTE_SCENARIOS } from '../../../sandbox/rehearsal/scenarios.ts';

test('the scenario list shows each scenario once, beginning with ten recommended ones', () => {
  const scenarios = [...PROMOTE_SCENARIOS, ...FAILBACK_SCENARIOS, ...DRILL_SCENARIOS];
  const sections = formatScenarioList(scenarios)
    .split('\n\n')
    .map((section) => section.split('\n'));
  const names = sections.map((lines) => lines.slice(1).map((line) => line.split(' ')[0]));
  expect(sections[0]?.[0]).toBe('# Try these first');
  expect(names[0]).toHaveLength(10);
  expect(names.flat().toSorted()).toEqual(scenarios.map(({ name }) => name).toSorted());
});
