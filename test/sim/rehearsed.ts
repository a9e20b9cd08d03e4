import { rehearse } from '../../sandbox/rehearsal/rehearse.ts';

/**
 * Plays a scenario, and throws if it breaks an invariant (sandbox/rehearsal/invariants/). Tests in test/sim and
 * test/infra must call it instead of `rehearse`.
 */
export const rehearseOrThrow: typeof rehearse = async (options) => {
  const run = await rehearse(options);
  const { scenario, seed, violations } = run.result;
  if (violations.length > 0) throw new Error(`${scenario}, seed ${seed}: rules are broken\n${violations.join('\n')}`);
  return run;
};
