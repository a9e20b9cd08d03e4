import { type TestContext, TestRunner } from 'vitest';
import { getPart, listSelectedParts } from './parts.ts';

declare module 'vitest' {
  interface TaskMeta {
    isInOtherPart?: true;
  }
}

/** Skips the tests of other parts while a file is collected. Vitest then skips each suite that is left empty, with its hooks. */
export default class PartRunner extends TestRunner {
  override extendTaskContext(context: TestContext): TestContext {
    const { task } = context;
    if (!listSelectedParts().includes(getPart(task.file.name, task.fullTestName, task.tags ?? []))) {
      Object.assign(task, { mode: 'skip' });
      task.meta.isInOtherPart = true;
    }
    return super.extendTaskContext(context);
  }
}
