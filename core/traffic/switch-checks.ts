import * as v from 'valibot';
import type { SwitchFunctions } from '../base/config/switches.ts';
import { formatLogCommand } from '../base/printed-commands.ts';
import {
  addPlace,
  type CheckContext,
  type CheckOutcome,
  fail,
  ignoreAbsent,
  pass,
  ReadError,
  warn,
} from '../checks/check.ts';
import { readDriver } from '../checks/drivers.ts';
import { createSwitchObservationFormat } from '../drivers/answers.ts';
import type { SwitchObservation, SwitchObserveEvent } from '../drivers/protocol.ts';
import { formatLeadsTo } from '../drivers/switch-state.ts';

/** What differs for a driver that Muster deploys. */
interface OwnDriver {
  readonly fix: string;
  readonly fixIfMissing: string;
}

/**
 * Invokes a switch driver's `observe` in the standby, or rejects with `ReadError`. `key` is the driver's path in
 * muster.yaml.
 */
export async function readFunctionSwitch(
  { read }: CheckContext,
  { application, observe, regions }: SwitchFunctions,
  name: string,
  key: string,
  own?: OwnDriver,
): Promise<SwitchObservation> {
  const event: SwitchObserveEvent = { version: 1, do: 'observe', application, name, regions };
  const [, region] = regions;
  const answer = await readDriver(read, {
    functionName: observe,
    event: own ? { ...event, isCheck: true } : event,
    format: createSwitchObservationFormat(regions),
    region,
    ifMissing: {
      what: `the function ${observe} does not exist in ${region}`,
      fix: own?.fixIfMissing ?? `deploy it there, or correct ${key}.observe in muster.yaml`,
    },
  });
  if (answer.ok) return answer.value;
  const { kind, detail } = answer.failure;
  // A timeout or throttling may be temporary, and gives `unknown`. Any other error would also hit a move, so it fails.
  const why = kind === 'silent' || kind === 'throttled' ? 'silent' : 'absent';
  throw new ReadError(
    why,
    // A finding keeps its first text, so each cause needs an id of its own. A team's texts may differ at each run.
    own && why === 'absent' ? `switch ${name} ${detail}` : `switch ${name}`,
    detail,
    own?.fix ?? `read its log: ${formatLogCommand(region, `/aws/lambda/${observe}`)}`,
    why === 'absent' ? { region } : undefined,
  );
}

/**
 * Checks that a switch driver's functions exist in both regions. Muster calls them in the standby, and the runbook's
 * scripts also call them at home.
 */
export async function checkSwitchFunctions(
  { read }: CheckContext,
  functions: SwitchFunctions,
  key: string,
): Promise<CheckOutcome[]> {
  const [home, standby] = functions.regions;
  const places = [
    { name: functions.set, region: standby, report: fail, effect: 'a move would pause' },
    ...[...new Set([functions.observe, functions.set])].map((name) => ({
      name,
      region: home,
      report: warn,
      effect: 'failback.sh and force-home.sh would stop',
    })),
  ];

  const missingOutcomes = await Promise.all(
    places.map(async ({ name, region, report, effect }) => {
      const request = {
        action: 'lambda:GetFunctionConcurrency',
        region,
        input: { FunctionName: name },
        schema: v.object({}),
      } as const;
      const what = `the function ${name} of ${key} does not exist in ${region}, so ${effect}`;
      return (await ignoreAbsent(read(request))) === undefined
        ? [addPlace({ region }, report(`absent ${name} ${region}`, what, 'deploy it there: docs/guides/drivers.md'))]
        : [];
    }),
  );

  const oneNameText = `${key} has one function for observe and set, so roles that only read could set the switch`;
  const oneNameFix = 'deploy the code under a second name that refuses `do: "set"`, and write that name as observe';
  return [
    ...missingOutcomes.flat(),
    ...(functions.observe === functions.set ? [warn(`one-name ${key}`, oneNameText, oneNameFix)] : []),
  ];
}

/** Returns the driver's own findings, or a pass that says where the switch leads. */
export function toSwitchOutcomes(
  subject: string,
  observation: SwitchObservation,
  fix = 'correct what its driver reports: docs/guides/drivers.md',
): CheckOutcome[] {
  const { problems = [], warnings = [] } = observation;
  const toOutcome =
    (report: typeof fail) =>
    (text: string): CheckOutcome =>
      report(`${subject} ${text}`, `${subject}: ${text}`, fix);
  return [
    ...problems.map(toOutcome(fail)),
    ...warnings.map(toOutcome(warn)),
    pass(`${subject} points to ${formatLeadsTo(observation)}`),
  ];
}
