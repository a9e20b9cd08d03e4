import { UsageError } from '../usage.ts';
import type { RepeatedVariable } from './patch.ts';

const TEST_STAGE_PATTERN =
  /(?<![a-z])(staging|stage|stg|dev|development|test|testing|qa|uat|sandbox|preview|demo|(pre|non)[-_]?prod(uction)?)(?![a-z])/g;

/** Returns the words of a path that name a test stage. It is empty for production, and for a path that names none. */
const findStage = (path: string): string => [...new Set(path.toLowerCase().match(TEST_STAGE_PATTERN))].join();

/**
 * Returns a warning for a variable that several files set, as the stacks of one environment may. Throws UsageError if
 * their paths name different environments, because a patch that is piped into `git apply` would move them all.
 */
export function checkOneEnvironment({ name, files }: RepeatedVariable): readonly string[] {
  if (files.every(({ isNamed }) => isNamed)) return [];
  const paths = files.map(({ path }) => path);
  if (new Set(paths.map(findStage)).size > 1)
    throw new UsageError(
      `no patch was printed, because ${name} seems to be set for several environments: ${paths.join(', ')}`,
      'Name only the files of the environment that has moved, in place of the folder.',
    );
  return [
    `${name} is set in several files: ${paths.join(', ')}. The patch covers them all. If one belongs to another environment, discard the patch, and name only the right files in place of the folder.`,
  ];
}
