import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { EMPTY_READINESS } from '../../core/events/readiness.ts';
import { applyCheckResults } from '../../core/readiness/ready.ts';
import { LISTED, ONE_TOPIC, runCheck } from '../core/readiness/queue-account.ts';
import { NOW } from '../core/readiness/world.ts';
import { extractPreviousRelease, requirePreviousRelease } from './previous.ts';

test('no finding about jobs holds an automatic failover in the previous release', async ({ skip }) => {
  requirePreviousRelease(skip);
  const tree = extractPreviousRelease(['core']);
  onTestFinished(() => rmSync(tree, { recursive: true }));
  const previous: typeof import('../../core/watch/armed/holding-findings.ts') = await import(
    pathToFileURL(join(tree, 'core/watch/armed/holding-findings.ts')).href
  );

  const context = { ...LISTED, isStandbyAtRest: true };
  for (const account of [ONE_TOPIC, { attributes: () => ({ ApproximateNumberOfMessages: '4' }) }]) {
    const results = new Map([
      ['stream-workers', await runCheck(context, account, 'stream-workers')],
      ['pending-jobs', await runCheck(context, account)],
    ] as const);
    const { findings } = applyCheckResults(EMPTY_READINESS, results, NOW, NOW);

    expect(findings).not.toEqual([]);
    expect(previous.findHoldingFinding(context.app, findings)).toBeUndefined();
  }
});
