import { type CheckContext, type CheckOutcome, checkEach } from '../../../checks/check.ts';
import { listEcsServicePairs } from './services.ts';
import { readContainers } from './tasks.ts';

/** Something that a variable of home's tasks names. */
export interface EnvReference {
  readonly variable: string;
  readonly match: RegExpMatchArray;
  /** The value of the same variable in the standby's tasks. Undefined if they do not have it. */
  readonly standbyValue: string | undefined;
}

/**
 * Judges what the variables of home's tasks name. The application itself shows what it needs, so people need not
 * configure it. The pattern is global. Returns an empty list if the variables name nothing of the kind.
 */
export const checkEachEnvReference = (
  { app, read }: CheckContext,
  pattern: RegExp,
  evaluate: (reference: EnvReference) => Promise<CheckOutcome | readonly CheckOutcome[]>,
): Promise<readonly CheckOutcome[]> =>
  checkEach(listEcsServicePairs(app), async ({ home, standby }) => {
    const references = (await readContainers(read, home)).flatMap(({ name: container, environment }) =>
      environment.flatMap(({ name: variable, value }) =>
        [...value.matchAll(pattern)].map((match) => ({ container, variable, match })),
      ),
    );
    if (references.length === 0) return [];
    const standbyContainers = await readContainers(read, standby);
    const findStandbyValue = (container: string, variable: string): string | undefined =>
      standbyContainers.find(({ name }) => name === container)?.environment.find(({ name }) => name === variable)
        ?.value;
    return checkEach(references, ({ container, ...reference }) =>
      evaluate({ ...reference, standbyValue: findStandbyValue(container, reference.variable) }),
    );
  });
