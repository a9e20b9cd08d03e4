import { type Digest, toCanonicalJson } from '../base/canonical.ts';
import type { ApplicationConfig, ApprovalConfig, Config } from '../base/config/schema.ts';
import type { OperationKind } from '../base/kinds.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import { listApprovers } from '../base/people.ts';
import { restartsTasks } from '../config/task-restart.ts';
import { getDatabaseRules } from '../data/kinds.ts';
import { listResourceNeighbours, type ResourceNeighbour } from './neighbours.ts';

/**
 * The part of the configuration that an operation was drafted with, and that people approve with the plan: where its
 * steps work, how many people must approve, and who may. A deploy during the operation changes none of it
 * (docs/internals/decisions/approvals.md, "Approvals").
 */
export interface Terms {
  /** The application as muster.yaml described it. Left out for the self-test, which has none. */
  readonly app?: StoredApp;
  /** Its tasks restart although muster.yaml has no `restartTasks`. `app` has false then, which was 0.14.0's default. */
  readonly restartsByDefault?: true;
  readonly rule: ApprovalConfig;
  /** The rule for approving a deletion. Left out if nothing is deleted. */
  readonly deletion?: ApprovalConfig;
  /** The approvers and their accounts at drafting time. An account that is added later cannot approve this operation. */
  readonly approvers: readonly Approver[];
  /** Other applications that use the same resources. Left out if there are none. */
  readonly neighbours?: readonly ResourceNeighbour[];
}

/**
 * 0.13.0 and 0.14.0 stored the services of the kind `lambda` outside `app`. `parseStoredEvent` must not move them,
 * because the plan carries the hash of the terms as they were stored.
 */
export interface StoredTerms extends Terms {
  readonly lambdaServices?: ApplicationConfig['services'];
  /** The names of all services in the order of muster.yaml, on which a plan's hash depends. */
  readonly serviceOrder?: readonly string[];
}

type StoredApp = ApplicationConfig & { readonly restartTasks: boolean };

export const toStoredApp = (app: ApplicationConfig): StoredApp => ({ ...app, restartTasks: app.restartTasks ?? false });

interface Approver {
  readonly id: string;
  readonly slack: readonly string[];
  readonly aws?: readonly string[];
}

/**
 * Operation kinds without their own approval rule use the one for promote. Only in a promote may one person decide
 * alone.
 */
export function getConfiguredApprovalRule({ approvals }: Config, kind: OperationKind): ApprovalConfig {
  const { alone_after_minutes: _, ...ruleWithoutSolo } = approvals.promote;
  return approvals[kind] ?? ruleWithoutSolo;
}

/**
 * Returns the terms of an operation that is drafted now. `config` must be the result of `getOperationConfig` for the
 * operation (core/operation/self-test.ts).
 */
export function createTerms(config: Config, kind: OperationKind, application: string): Terms {
  const app = config.applications[application];
  const approvers = listApprovers(config, application).map(({ id, slack, aws }) => ({
    id,
    slack,
    ...(aws === undefined ? {} : { aws }),
  }));
  const neighbours = listResourceNeighbours(config, application);
  const canDelete =
    KIND_TRAITS[kind].mayDeleteStaleDatabase && app !== undefined && getDatabaseRules(app).recreate !== null;
  return {
    ...(app && { app: toStoredApp(app) }),
    ...(app && app.restartTasks === undefined && restartsTasks(app) && { restartsByDefault: true }),
    rule: getConfiguredApprovalRule(config, kind),
    ...(canDelete ? { deletion: config.approvals.delete } : {}),
    approvers,
    ...(neighbours.length === 0 ? {} : { neighbours }),
  };
}

/** The plan carries this hash, so that a vote on the plan is also a vote on its terms. */
export const hashTerms = (terms: Terms, digest: Digest): string => digest(toCanonicalJson(terms));

/** Returns whether both are equal, whatever the order of their keys. One may be from before an upgrade. */
export const areSameTerms = (left: Terms, right: Terms): boolean => toComparable(left) === toComparable(right);

function toComparable(terms: StoredTerms): string {
  const { lambdaServices: _services, serviceOrder: _order, ...rest } = terms;
  const app = getApprovedApp({ request: { terms } });
  return toCanonicalJson({ ...rest, ...(app && { app }) });
}

export interface HasTerms {
  readonly request: { readonly terms: Terms };
}

/**
 * Returns the application's configuration from the operation's terms, or else `fallbackApp`. Muster uses it to find and
 * restore the resources that the operation changed.
 */
export const getApprovedAppOr = (fallbackApp: ApplicationConfig, holder: HasTerms): ApplicationConfig =>
  getApprovedApp(holder) ?? fallbackApp;

/** Returns the application as it was approved. Undefined for the self-test, which has none. */
export function getApprovedApp({ request }: HasTerms): ApplicationConfig | undefined {
  const { app: stored, lambdaServices, restartsByDefault, serviceOrder = [] }: StoredTerms = request.terms;
  const app = stored && restartsByDefault ? { ...stored, restartTasks: undefined } : stored;
  if (app === undefined || lambdaServices === undefined) return app;

  const services = [...app.services, ...lambdaServices];
  return { ...app, services: services.sort((a, b) => serviceOrder.indexOf(a.name) - serviceOrder.indexOf(b.name)) };
}
