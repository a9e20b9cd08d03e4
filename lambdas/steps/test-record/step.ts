import type { RecordSetSummary } from '../../../core/aws/record-sets.ts';
import {
  createFailedCheck,
  createPassedCheck,
  createUnmeasuredCheck,
  type DrillStepCheckData,
  formatDrillStepChecks,
} from '../../../core/base/check-results.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { testRecord as definition } from '../../../core/steps/test-record/definition.ts';
import { createTestRecord, isTestRecord, observeTestRecordSets } from '../../aws/test-record.ts';
import { findSideByAddresses } from '../../aws/traffic.ts';
import { resolveAddresses } from '../../aws/web.ts';
import type { Decision, Step, StepChange, StepContext } from '../../runner/step.ts';

const RESOLVE_TIMEOUT_MS = 3_000;
/**
 * How long to wait before resolving the new record. "Changes generally propagate to all Route 53 name servers within 60
 * seconds" (API reference, ChangeResourceRecordSets). An earlier query would make the resolver cache the missing name
 * for 15 minutes, as the zone's SOA record says.
 */
const PROPAGATION_DELAY_S = 65;

export interface TestRecordObservation {
  readonly sets: readonly RecordSetSummary[];
  /** Each resolver's addresses, or undefined if it does not answer. Empty until `PROPAGATION_DELAY_S` has passed. */
  readonly answers: readonly {
    readonly resolver: string;
    readonly addresses: readonly string[] | undefined;
    readonly isPointingHome: boolean;
  }[];
}

/**
 * Creates a temporary DNS record for a drill. Reuses a record that already points to the standby, because an earlier
 * drill left it.
 */
export const testRecord: Step<TestRecordObservation, string, DrillStepCheckData> = {
  definition,
  getTimeLimit_s: () => 3 * 60,
  atLimit: 'go-on',
  observe: async (context) => {
    const { app } = context;
    const name = app.drill?.record;
    if (name === undefined) return { sets: [], answers: [] };
    const sets = await observeTestRecordSets(app, name);
    if (!isTestRecordPropagated(sets, context)) return { sets, answers: [] };
    const pendingAnswers = app.verify.resolvers.map(async (resolver) => {
      const addresses = await resolveAddresses(resolver, name, RESOLVE_TIMEOUT_MS).catch(() => undefined);
      const isPointingHome =
        addresses !== undefined && (await findSideByAddresses(addresses, app, [resolver])) === 'home';
      return { resolver, addresses, isPointingHome };
    });
    return { sets, answers: await Promise.all(pendingAnswers) };
  },
  decide: decideTestRecord,
  perform: (name, { app }) => createTestRecord(app, name),
};

/** Returns whether the record exists, and has had the time to reach every name server. Pure. */
export function isTestRecordPropagated(
  sets: readonly RecordSetSummary[],
  { state, operation, now_ms }: Pick<StepContext, 'state' | 'operation' | 'now_ms'>,
): boolean {
  const createdAt = state?.acts.at(-1)?.at ?? operation.request.draftedAt;
  return sets.length > 0 && now_ms >= Date.parse(createdAt) + PROPAGATION_DELAY_S * 1000;
}

/** Creates the test record if it is missing, then checks where the resolvers say it points. Pure. */
export function decideTestRecord(
  { sets, answers }: TestRecordObservation,
  { app, operation, state }: Pick<StepContext, 'app' | 'operation' | 'state'>,
): Decision<string, DrillStepCheckData> {
  const name = app.drill?.record;
  if (name === undefined) {
    return toDoneDecision(
      createUnmeasuredCheck('test record', 'no name for it: write drill.record of the application into muster.yaml'),
    );
  }

  const checkName = `test record ${name}`;
  const foreignSet = sets.find((set) => !isTestRecord(set, app));
  if (foreignSet !== undefined) {
    return toDoneDecision(
      createFailedCheck(
        checkName,
        `the name is in use (${foreignSet.type} to ${foreignSet.target}): nothing was changed; name another`,
      ),
    );
  }
  if (sets.length === 0) return { do: 'change', changes: [createRecordChange(name, app, operation.plan.to)] };

  const homeAnswer = answers.find(({ isPointingHome }) => isPointingHome);
  if (homeAnswer !== undefined) {
    return toDoneDecision(
      createFailedCheck(
        checkName,
        `${homeAnswer.resolver} answers with home's addresses (${homeAnswer.addresses?.join(', ')}): check traffic.standby.target, and that traffic.hostedZoneId is the zone that resolvers query`,
      ),
    );
  }

  const silentResolvers = answers.filter(({ addresses }) => addresses === undefined).map(({ resolver }) => resolver);
  const resolvedAnswers = answers.filter(({ addresses }) => (addresses ?? []).length > 0);
  if (resolvedAnswers.length === 0 || resolvedAnswers.length + silentResolvers.length < answers.length) {
    return { do: 'wait', why: `resolvers do not answer ${name} yet` };
  }

  const recordCreatedAt = state?.acts.at(-1)?.at;
  const silentNote = silentResolvers.length === 0 ? '' : `; no answer from ${silentResolvers.join(', ')}`;
  const resultText = `${resolvedAnswers.map(({ resolver }) => resolver).join(', ')} resolve it to ${app.traffic.standby.target}${silentNote}`;
  return toDoneDecision(
    createPassedCheck(
      checkName,
      recordCreatedAt === undefined ? `${resultText}; an earlier drill had left it` : resultText,
    ),
  );
}

const toDoneDecision = (check: DrillStepCheckData['checks'][number]): Decision<string, DrillStepCheckData> => ({
  do: 'done',
  outcome: 'done',
  detail: formatDrillStepChecks([check]),
  data: { checks: [check] },
});

const createRecordChange = (name: string, { traffic }: ApplicationConfig, region: string): StepChange<string> => ({
  action: name,
  act: { kind: 'create-test-record', name, target: traffic.standby.target },
  change: { resource: { kind: 'test-record', name }, region, before: 'absent', after: traffic.standby.target },
});
