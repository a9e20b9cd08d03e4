import { EXCEPTIONS } from './exceptions.ts';
import { readOperation } from './ledger.ts';
import { PROPERTIES, type Property, type Report } from './properties.ts';

export interface Findings {
  sequenceCount: number;
  /** The paths that violate each property, and those that need each exception. */
  readonly violations: Map<Property, Set<string>>;
  readonly exceptions: Map<string, Set<string>>;
  readonly report: Report;
}

export function createFindings(): Findings {
  const violations = new Map<Property, Set<string>>();
  const exceptions = new Map(EXCEPTIONS.map(({ name }) => [name, new Set<string>()]));

  const report: Report = (property, world) => {
    const path = world.path.join(' ');
    const exception = EXCEPTIONS.find(
      ({ applies, excuses }) => excuses.includes(property) && applies(world, readOperation(world)),
    );
    world.trace?.(exception ? `EXCEPTION ${exception.name} to ${property}` : `VIOLATION ${property}`);

    if (exception) exceptions.get(exception.name)?.add(path);
    else violations.set(property, (violations.get(property) ?? new Set<string>()).add(path));
  };

  return { sequenceCount: 0, violations, exceptions, report };
}

/** Returns the shortest path from each start, the shortest of all first. */
function listShortest(paths: ReadonlySet<string>): readonly string[] {
  const byStart = new Map<string | undefined, string>();
  for (const path of [...paths].map((text) => text.split(' ')).sort((a, b) => a.length - b.length))
    if (!byStart.has(path[0])) byStart.set(path[0], path.join(' '));

  return [...byStart.values()];
}

/** Describes each violated property, with the commands that trace it. Returns '' if all hold. */
export const formatViolations = ({ violations }: Findings): string =>
  [...violations]
    .flatMap(([property, paths]) => [
      `FAILED ${property}: ${PROPERTIES[property]} Sequences: ${paths.size}. The shortest from each start:`,
      ...listShortest(paths).map((path) => `  npm run test:sequences -- ${path}`),
    ])
    .join('\n');

export const formatCounts = ({ exceptions, sequenceCount }: Findings): string =>
  [
    `Sequences played: ${sequenceCount}. Those that needed an exception, and the shortest of each:`,
    ...[...exceptions].map(([name, paths]) =>
      `${String(paths.size).padStart(7)}  ${name.padEnd(28)}${listShortest(paths)[0] ?? ''}`.trimEnd(),
    ),
  ].join('\n');
