import * as v from 'valibot';
import { STEP_RULES } from '../../base/step-rules.ts';
import { hasDatabase } from '../../data/kinds.ts';
import type { HomeResponse } from '../../plan/loss.ts';
import {
  describeReadOnlyStep,
  type Permission,
  STEP_DEFAULTS,
  type StepDefinition,
} from '../../runner/step-definition.ts';

/** The permissions of a step that observes both regions and plans again. */
export const PLAN_PERMISSIONS: readonly Permission[] = [
  'read-capacity:from',
  'read-capacity:to',
  'read-schedules:to',
  'read-records',
  'read-traffic-driver',
  'read-switches',
  'read-listener',
  'read-database:from',
  'read-database:to',
  'read-tables:to',
  'read-replication:to',
];

export interface PreflightData {
  /** The state of home in the check after the approval. */
  readonly home: HomeResponse;
  /** The time since which home has been unreachable (UTC, ISO 8601). Null unless both the plan and preflight found it so. */
  readonly silentSince: string | null;
  /** The time up to which the standby had all writes. Set only if the move leaves a live home by force. */
  readonly replicatedUntil?: string | undefined;
  /** The longest TTL of the record sets. Set only if the move stops the old region, and a set is no alias. */
  readonly ttl_s?: number | undefined;
}

export const preflight: StepDefinition<'preflight', PreflightData> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES.preflight,
  id: 'preflight',
  comment: 'Observes again: is it still what people approved?',
  side: 'to',
  permissions: [
    ...PLAN_PERMISSIONS,
    'read-running:from',
    'read-running:to',
    'read-ahead:from',
    'read-images',
    'read-lock',
    'read-placement',
    'read-proxies',
    'read-readiness',
    'read-shape',
    'verify-votes',
  ],
  dataSchema: v.object({
    home: v.picklist(['silent', 'answered', 'not-asked']),
    silentSince: v.nullable(v.string()),
    replicatedUntil: v.optional(v.string()),
    ttl_s: v.optional(v.number()),
  }),
  describe: (plan, app) =>
    describeReadOnlyStep(
      plan.to,
      `only reads; asks for approval again when ${hasDatabase(app) ? 'the writer, ' : ''}the target or the loss bound changed`,
    ),
};
