/**
 * The version in package.json. test/contract/docs.test.ts compares the two. An operation records which version planned
 * it.
 */
export const VERSION = '0.15.0';

/** The variable of the function `deploy-guard` that states the deployed version. */
export const VERSION_VARIABLE = 'MUSTER_VERSION';
