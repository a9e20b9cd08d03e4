import { ROUTE_53_REGION } from '../../core/aws/record-sets.ts';
import { groupBy } from '../../core/base/group-by.ts';
import { isStepId } from '../../core/base/step-rules.ts';
import { getTrafficMove } from '../../core/traffic/kinds.ts';
import { getStandInFunctions } from '../world/modes.ts';
import { type Endpoint, playTrial, type Target, type Trial } from './play.ts';

interface NeedsRow extends Endpoint {
  /** The steps that call it. Empty if only the command, the approval or the messages do. */
  readonly steps: readonly string[];
  /** Without it, users do not reach the standby, or only after a decision by people. */
  readonly needed: boolean;
}

export interface Needs {
  readonly application: string;
  readonly rows: readonly NeedsRow[];
  /** What a forced promote needs outside the standby although its plan does not say so. Empty if all is well. */
  readonly problems: readonly string[];
}

/** The functions of an operation. The reconciler and readiness run beside it. */
const OPERATION_CALLER_PATTERN = /^muster-(step-.+|slack|api|command|approve|notify)$/;

/** Plays the forced promote once for each endpoint that it calls, with that endpoint silent. */
export async function measureNeeds(target: Target): Promise<Needs> {
  const { application, config } = target;
  const { home, standby } = config.applications[application] ?? {};
  // Home is silent in every trial, so this one judges all of its endpoints at once.
  const plain = await playTrial(target, {});
  const hasRoute53 = !plain.isServed && home === ROUTE_53_REGION;
  const baseline = hasRoute53 ? await playTrial(target, { hasRoute53 }) : plain;
  if (!baseline.isServed) {
    const problem = `A forced promote of ${application} does not reach ${standby} without ${home}, or without a decision by people. See why: muster rehearse promote --app ${application}`;
    return { application, rows: [], problems: [problem] };
  }
  const rows: NeedsRow[] = [];
  for (const { steps, ...endpoint } of listEndpoints(baseline, application)) {
    const needed =
      endpoint.region === home
        ? hasRoute53 && endpoint.service === 'route-53'
        : !(await playTrial(target, { silent: endpoint, hasRoute53 })).isServed;
    rows.push({ ...endpoint, steps, needed });
  }
  const toRank = ({ region, needed }: NeedsRow): number => (region === standby ? 0 : 2) + (needed ? 0 : 1);
  const unnamed = rows.filter((row) => row.needed && row.region !== standby && !isNamedInPlan(row, baseline));
  return {
    application,
    rows: rows.toSorted((a, b) => toRank(a) - toRank(b) || a.service.localeCompare(b.service)),
    problems: unnamed.map(
      ({ service, region }) => `A forced promote needs ${service} in ${region}, and its plan does not say so.`,
    ),
  };
}

function listEndpoints({ calls }: Trial, application: string): readonly Omit<NeedsRow, 'needed'>[] {
  // The driver that takes a person's place exists only in the rehearsal.
  const standIns = Object.values(getStandInFunctions(application));
  const own = calls.filter(
    ({ caller, input }) =>
      OPERATION_CALLER_PATTERN.test(caller.name) &&
      !standIns.some((name) => String(input['FunctionName']).endsWith(name)),
  );
  return [...groupBy(own, ({ service, region }) => `${service} ${region}`).values()].flatMap((group) => {
    const steps = [...new Set(group.map(({ caller }) => caller.name.replace('muster-step-', '')))].filter(isStepId);
    return group.slice(0, 1).map(({ service, region }) => ({ service, region, steps }));
  });
}

/**
 * Returns whether the forced plan declares this endpoint. Outside the standby, a plan declares only the API that moves
 * users, with calls named as IAM actions: `route53:...`.
 */
export function isNamedInPlan({ service, region }: Endpoint, { operation }: Pick<Trial, 'operation'>): boolean {
  const move = operation && getTrafficMove(operation.plan);
  const toLetters = (name: string): string => name.replaceAll('-', '');
  return move?.region === region && move.calls.some((call) => toLetters(call).startsWith(`${toLetters(service)}:`));
}

const MAX_LISTED_STEPS = 4;

export function formatNeeds({ application, rows, problems }: Needs): string {
  const formatSteps = (steps: readonly string[]): string =>
    steps.length > MAX_LISTED_STEPS
      ? `${steps.slice(0, MAX_LISTED_STEPS - 1).join(', ')} and ${steps.length - MAX_LISTED_STEPS + 1} more`
      : steps.join(', ') || 'before or beside the steps';
  const table = [
    ['service', 'region', 'without it, users', 'steps'],
    ...rows.map(({ service, region, steps, needed }) => [
      service,
      region,
      needed ? 'DO NOT ARRIVE' : 'arrive',
      formatSteps(steps),
    ]),
  ];
  const getWidth = (column: number): number => Math.max(...table.map((row) => row[column]?.length ?? 0));
  return [
    `SIMULATED: a forced promote of ${application} with home lost, and one more endpoint of AWS silent`,
    '',
    ...(rows.length === 0 ? [] : table).map((row) =>
      `  ${row.map((cell, column) => cell.padEnd(getWidth(column))).join('  ')}`.trimEnd(),
    ),
    '',
    ...(problems.length > 0
      ? problems
      : ['"arrive": users write in the standby, and people decide nothing after their first approvals.']),
  ].join('\n');
}
