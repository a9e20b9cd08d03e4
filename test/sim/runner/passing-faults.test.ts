import { expect, test } from 'vitest';
import { DATABASES, FAULTS, OUTAGES, playColumn, STEPS } from './passing-faults.ts';

const listKeys = <T extends object>(table: T) => Object.keys(table) as (keyof T)[];

for (const outage of listKeys(OUTAGES)) {
  for (const database of listKeys(DATABASES)) {
    const tags = outage === 'lost' && database === 'Aurora' ? ['core'] : [];

    for (const fault of listKeys(FAULTS)) {
      test(`a rescue of ${database} from a ${outage} home needs no Retry after: ${fault}`, { tags }, async () => {
        const { cells, result, roundCount, broken } = await playColumn(fault, outage, DATABASES[database]);

        // An own step that has used up its `within_minutes` waits for a person.
        const wrongSteps = STEPS.filter(
          (step) => cells.get(step) === 'WRONG' && !(fault === 'api' && step.startsWith('own-')),
        );
        expect({ wrongSteps, unplayedSteps: STEPS.filter((step) => !cells.has(step)), result, broken }).toEqual({
          wrongSteps: [],
          unplayedSteps: [],
          result: expect.stringMatching(/^succeeded: us-west-2 ok/),
          broken: [],
        });
        expect([...cells.values()]).toContain('goes on');

        // If the fence cannot see home stop, only a forced promotion is left, and people must accept its loss.
        const needsForce = outage === 'failing' && database === 'a read replica' && fault === 'api';
        expect(roundCount).toBe(needsForce ? 2 : 1);
      });
    }
  }
}
