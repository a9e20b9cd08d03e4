import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { EXCEPTIONS } from './exceptions.ts';
import { createFindings, type Findings, formatCounts, formatViolations } from './findings.ts';
import { playSequence, searchFrom } from './search.ts';
import { STARTS } from './starts.ts';

async function playWritten(sequence: string): Promise<Findings> {
  const [startName, ...eventNames] = sequence.split(' ');
  const start = STARTS.find(({ name }) => name === startName) ?? expect.unreachable();
  const findings = createFindings();
  expect(await playSequence(start, eventNames, findings, () => undefined)).toBeUndefined();
  return findings;
}

test('the properties of the database call hold for every sequence of two events', async () => {
  const findings = createFindings();
  for (const start of STARTS) await searchFrom(start, 2, findings);

  process.stdout.write(`\n${formatCounts(findings)}\n`);
  expect(findings.violations.size, formatViolations(findings)).toBe(0);
});

test.each([
  'lost/5xx returns-impaired cut replication-stops returns',
  'fence-refused/busy cut wait approve expire',
  'replica-planned/5xx wait lost returns-impaired expire',
  'lost/busy wait replication-stops returns-impaired',
  'fence-refused/busy wait crash returns fence-breaks',
])('they hold for a longer sequence that once failed: %s', async (sequence) => {
  expect(formatViolations(await playWritten(sequence))).toBe('');
});

test('a loss that Muster cannot know of fails the search, which names the shortest sequence', async () => {
  // The standby lacks an hour of writes, although its metric shows no lag.
  const situation = { home: 'lost', answer: '5xx', replicatedUntil_s: -3600 } as const;
  const findings = createFindings();
  await searchFrom({ name: 'false-metric', situation }, 1, findings);

  expect(formatViolations(findings)).toMatch(/^FAILED loss-at-try: .*\n {2}npm run test:sequences -- false-metric$/m);
});

test.each(EXCEPTIONS)('the docs state the exception $name', ({ source: [file, quote] }) => {
  expect(readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8')).toContain(quote);
});

test.each(EXCEPTIONS)('the exception $name is still needed', async ({ example, name }) => {
  const { exceptions } = await playWritten(example);
  expect(exceptions.get(name)).toContain(example);
});
