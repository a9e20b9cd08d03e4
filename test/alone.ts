import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const MAY_BE_ALONE = /^test\/(lambdas|cli|bench)\//;
const REPLACES_MODULES = /\bvi\.(mock\(|resetModules|hoisted)/;
/**
 * Modules keep the bundle's configuration, and their clients with the address and the credentials of AWS. Other stubs end with
 * their file (test/runner/restore-stubs.ts). What `vi.spyOn` and fake timers replace, a test restores.
 */
const CHANGES_PROCESS =
  /\bvi\.stubEnv\('AWS_|(handler-world|setup-world|audit-servers)\.ts'|\bMUSTER_CONFIG\b|\bprocess\.env\b/;

/** Returns the end of its project's name. With `-alone` a file has a process of its own, and with `-mocked-alone` also Vite. */
export function getIsolationSuffix(file: string): '' | '-alone' | '-mocked-alone' {
  if (!MAY_BE_ALONE.test(file)) return '';
  const text = readFileSync(join(import.meta.dirname, '..', file), 'utf8');
  if (REPLACES_MODULES.test(text)) return '-mocked-alone';
  return CHANGES_PROCESS.test(text) ? '-alone' : '';
}
