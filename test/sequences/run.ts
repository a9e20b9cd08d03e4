import '../loopback-only.ts';
import { parseArgs } from 'node:util';
import { createFindings, formatCounts, formatViolations } from './findings.ts';
import { playSequence, searchFrom } from './search.ts';
import { STARTS } from './starts.ts';

const USAGE = `Search: npm run test:sequences -- [--depth 3] [--starts PREFIX,...] [--minutes LIMIT]
Trace:  npm run test:sequences -- START [EVENT...]
Starts: ${STARTS.map(({ name }) => name).join(' ')}`;

const findings = createFindings();

function refuse(problem: string): never {
  console.error(`${problem}\n${USAGE}`);
  process.exit(2);
}

function readArguments() {
  const option = (value: string) => ({ type: 'string', default: value }) as const;
  try {
    return parseArgs({
      allowPositionals: true,
      options: { depth: option('3'), starts: option(''), minutes: option('Infinity') },
    });
  } catch (error) {
    return refuse(error instanceof Error ? error.message : String(error));
  }
}

async function trace([startName, ...eventNames]: readonly string[]): Promise<void> {
  const start = STARTS.find(({ name }) => name === startName) ?? refuse(`There is no start "${startName}".`);
  const problem = await playSequence(start, eventNames, findings, console.log);
  if (problem !== undefined) refuse(problem);
}

async function search(depth: number, prefixes: readonly string[], limit_minutes: number): Promise<void> {
  if (!Number.isInteger(depth) || depth < 0) refuse('--depth must be a whole number of events.');
  if (!(limit_minutes > 0)) refuse('--minutes must be a number above 0.');

  const starts = new Set(
    prefixes.flatMap((prefix) => {
      const matches = STARTS.filter(({ name }) => name.startsWith(prefix));
      return matches.length > 0 ? matches : refuse(`No start begins with "${prefix}".`);
    }),
  );

  const deadline_ms = Date.now() + limit_minutes * 60_000;
  let completeCount = 0;
  for (const start of starts) {
    if (!(await searchFrom(start, depth, findings, deadline_ms))) break;
    completeCount += 1;
    console.error(`${start.name} is complete`);
  }

  const cpu_s = Math.round(process.cpuUsage().user / 1e6);
  console.log(`Depth ${depth} is complete from ${completeCount} of ${starts.size} starts, in ${cpu_s} CPU seconds.`);
  console.log(formatCounts(findings));
}

const { positionals, values } = readArguments();
if (positionals.length > 0) await trace(positionals);
else await search(Number(values.depth), values.starts.split(','), Number(values.minutes));

console.log(formatViolations(findings) || 'No violations.');
process.exitCode = findings.violations.size > 0 ? 1 : 0;
