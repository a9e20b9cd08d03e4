import { writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { DotReporter, type TestCase, type TestModule, type TestSuite } from 'vitest/node';
import { formatReplay, formatTestCommand } from './replay.ts';

/** With the file's hooks and imports. */
interface FileCost {
  readonly path: string;
  readonly wall_s: number;
  readonly cpu_s: number;
}

/** One run of vitest. */
export interface TestReport {
  readonly passed: number;
  readonly failed: number;
  readonly files: readonly FileCost[];
}

/** The environment variable that names the file for the report. */
export const REPORT_FILE = 'MUSTER_TEST_REPORT';

/**
 * Writes the report that test/runner/run.ts prints. Vitest calls a test of another part "skipped". Here that
 * word is kept for one that could not run.
 */
export class TestReporter extends DotReporter {
  readonly #file: string;
  constructor(file: string) {
    super();
    this.#file = file;
  }

  override onTestCaseReady(test: TestCase): void {
    if (this.#isSelected(test)) super.onTestCaseReady(test);
  }

  override onTestCaseResult(test: TestCase): void {
    if (this.#isSelected(test)) super.onTestCaseResult(test);
    const result = test.result();
    // The details follow at the end, which may be half an hour away.
    if (result.state !== 'failed') return;
    this.log(`\nFAILED ${formatTest(test)}: ${result.errors[0]?.message.slice(0, 500)}`);
    this.log(formatReplay(formatTestCommand(getFile(test.module), getTitle(test))));
  }

  override reportTestSummary(): void {
    const modules = this.ctx.state.getTestModules();
    const listTests = (state: 'passed' | 'failed' | 'skipped'): readonly TestCase[] =>
      modules.flatMap(({ children }) => [...children.allTests(state)]);
    for (const test of listTests('skipped')) {
      const result = test.result();
      const note = result.state === 'skipped' && result.note ? ` (${result.note})` : '';
      if (this.#isSelected(test)) this.log(`skipped: ${formatTest(test)}${note}`);
    }
    // A file that does not load, or a hook that throws, fails no test.
    for (const module of modules)
      for (const { message } of [module, ...module.children.allSuites()].flatMap((suite) => suite.errors())) {
        this.log(`FAILED ${getFile(module)}: ${message.slice(0, 500)}`);
        this.log(formatReplay(formatTestCommand(getFile(module))));
      }
    // Neither does an unhandled rejection, or a process of vitest that dies.
    for (const error of this.ctx.state.getUnhandledErrors()) this.log(`FAILED ${formatUnhandledError(error)}`);
    const report: TestReport = {
      passed: listTests('passed').length,
      failed: listTests('failed').length,
      files: modules.map(measureFile),
    };
    writeFileSync(this.#file, JSON.stringify(report));
  }

  #isSelected(test: TestCase): boolean {
    const isNamed = this.ctx.config.testNamePattern?.test(getTitle(test)) ?? true;
    return isNamed && test.meta().isInOtherPart !== true;
  }
}

const getFile = ({ moduleId }: TestModule): string => relative('.', moduleId);

/** Returns what vitest's `-t` is compared with. */
const getTitle = ({ parent, name }: TestCase | TestSuite): string =>
  parent.type === 'module' ? name : `${getTitle(parent)} ${name}`;

const formatTest = ({ module, fullName }: TestCase): string => `${getFile(module)} > ${fullName}`;

function formatUnhandledError(error: unknown): string {
  const { VITEST_TEST_PATH: path, message = String(error) }: Partial<Record<string, string>> = Object(error);
  return `${path === undefined ? 'vitest' : relative('.', path)}, outside a test: ${message.slice(0, 500)}`;
}

function measureFile(module: TestModule): FileCost {
  const { prepareDuration, setupDuration, collectDuration, duration } = module.diagnostic();
  return {
    path: getFile(module),
    wall_s: (prepareDuration + setupDuration + collectDuration + duration) / 1000,
    cpu_s: module.meta().cpu_s ?? 0,
  };
}
