import { READINESS_RUNS_KEY } from '../../core/base/streams.ts';
import { type Readiness, withoutSettledFindings } from '../../core/events/readiness.ts';
import { findActions } from './aws-names.ts';
import { type DebugLedger, getAge_minutes, readNewestEvent } from './ledger.ts';
import { keepPlainValues } from './words.ts';

/** Returns the last hourly run, and the newest result of each check for each application. */
export async function readReadiness(ledger: DebugLedger) {
  const { reader, streams } = ledger;
  const run = await readNewestEvent(reader, streams.ready(READINESS_RUNS_KEY));
  const lastRun =
    run?.type === 'readiness-looked'
      ? keepPlainValues({ age_minutes: getAge_minutes(ledger, run.at), calls: run.data.calls, took_s: run.data.took_s })
      : null;

  const applications = [];
  for (const [index, name] of ledger.applications.entries()) {
    const event = await readNewestEvent(reader, streams.ready(name));
    const results = event?.type === 'readiness-changed' ? summarizeState(event.data.state) : { isChecked: false };
    applications.push({ application: index + 1, ...results });
  }
  return { lastRun, applications };
}

function summarizeState(state: Readiness) {
  const findings = withoutSettledFindings(state).findings.map(({ checks, verdict, what }) => {
    const actions = findActions(what);
    return {
      checks: checks.map(String),
      verdict: String(verdict),
      namedActions: actions.length > 0 ? actions : undefined,
    };
  });
  return { passed: state.passed.map(String), findings };
}
