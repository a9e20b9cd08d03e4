import type { HealthCheck, HealthCheckConfig, UpdateHealthCheckRequest } from '@aws-sdk/client-route-53';
import { AwsError } from '../../service.ts';
import { type CheckHistory, healthyAt, type Observation, type Settings, timeline } from './health.ts';
import type { ProbeTarget, Propagation, Route53Links } from './links.ts';

export interface Check {
  readonly id: string;
  readonly callerReference: string;
  /** The configuration that the control plane has accepted. */
  config: HealthCheckConfig;
  version: number;
  /** The configuration that the checkers use. */
  applied: HealthCheckConfig;
  appliedVersion: number;
  history: CheckHistory;
  /** The intervals from each deletion of the health check until a scenario restored it. */
  readonly absences: { readonly from_ms: number; to_ms: number }[];
}

/** Checkers report from eight regions by default, more than one in each (Developer Guide, HealthCheckRegion). */
export const CHECKER_REGIONS = [
  'us-east-1',
  'us-west-1',
  'us-west-2',
  'eu-west-1',
  'ap-southeast-1',
  'ap-southeast-2',
  'ap-northeast-1',
  'sa-east-1',
] as const;
const CHECKERS = 2 * CHECKER_REGIONS.length;
/** How long an update takes to reach the checkers: AWS does not document it, so each world draws it. */
const UPDATE = { name: 'route-53.health-check-update', low_ms: 5_000, high_ms: 30_000 };
const PROBING_TYPES = ['HTTP', 'HTTPS'];
/** Their health follows from other checks, or from a routing control. No checker asks anything. */
const DERIVED_TYPES = ['CALCULATED', 'RECOVERY_CONTROL'];
const isDerived = ({ Type }: HealthCheckConfig): boolean => DERIVED_TYPES.includes(Type ?? '');

const isAbsent = ({ absences }: Check, at_ms: number): boolean =>
  absences.some(({ from_ms, to_ms }) => from_ms <= at_ms && at_ms < to_ms);

/** The health checks of the account. */
export class Checks {
  readonly #links: Route53Links;
  readonly #propagation: Propagation;
  readonly #checks = new Map<string, Check>();

  constructor(links: Route53Links, propagation: Propagation) {
    this.#links = links;
    this.#propagation = propagation;
  }

  all(): Check[] {
    return [...this.#checks.values()].filter((check) => !isAbsent(check, this.#links.clock.now_ms()));
  }

  find(id: string): Check | undefined {
    const check = this.#checks.get(id);
    return check === undefined || isAbsent(check, this.#links.clock.now_ms()) ? undefined : check;
  }

  /**
   * Deletes a health check, even if record sets still use it (API reference, DeleteHealthCheck). Returns a function
   * that restores the check.
   */
  delete(id: string): () => void {
    const absence = { from_ms: this.#links.clock.now_ms(), to_ms: Number.POSITIVE_INFINITY };
    this.get(id).absences.push(absence);
    return () => {
      absence.to_ms = this.#links.clock.now_ms();
    };
  }

  get(id: string | undefined): Check {
    const check = this.find(id ?? '');
    if (check !== undefined) return check;
    throw new AwsError('NoSuchHealthCheck', `A health check with id ${id} does not exist.`);
  }

  /** Creates a health check. An `established` check predates the scenario, so its status already matches the endpoint. */
  add(callerReference: string, given: HealthCheckConfig, established: boolean, id?: string): Check {
    const { clock, random } = this.#links;
    const config = checkedConfig(given);
    const interval_ms = (config.RequestInterval ?? 30) * 1000;
    const checkId = id ?? random.uuid();
    const draws = random.split(`check/${checkId}`);
    const now_ms = clock.now_ms();
    const observation = this.#observe(config, now_ms);
    const check: Check = {
      id: checkId,
      callerReference,
      config,
      version: 1,
      applied: config,
      appliedVersion: 1,
      absences: [],
      history: {
        initial: established ? observation.ok : true,
        interval_ms,
        phases_ms: Array.from({ length: CHECKERS }, () => draws.between(0, interval_ms)),
        observations: [observation],
        settings: [settingsOf(config, now_ms)],
      },
    };
    this.#checks.set(check.id, check);
    return check;
  }

  update(check: Check, input: UpdateHealthCheckRequest): void {
    if (input.HealthCheckVersion !== undefined && input.HealthCheckVersion !== check.version) {
      throw new AwsError('HealthCheckVersionMismatch', `The health check is at version ${check.version}.`);
    }
    const updated = checkedConfig(updatedConfig(check.config, input));
    // Refuses an endpoint that cannot be probed now, not when the update reaches the checkers.
    this.#observe(updated, this.#links.clock.now_ms());
    check.config = updated;
    check.version += 1;
    const config = check.config;
    const version = check.version;
    this.#propagation.later({
      subject: check.id,
      duration: UPDATE,
      effect: () => {
        if (version > check.appliedVersion) this.#apply(check, config, version);
      },
    });
  }

  /** Probes every endpoint again, because the world has changed. */
  observeAll(): void {
    for (const check of this.#checks.values()) this.#record(check);
  }

  healthy(id: string, at_ms: number): boolean {
    const check = this.#checks.get(id);
    if (check === undefined || isAbsent(check, at_ms)) return true;
    return isDerived(check.applied) ? this.#derived(check.applied, at_ms) : healthyAt(check.history, at_ms);
  }

  /** A disabled check counts as healthy, and inversion comes last, as for any check. */
  #derived(config: HealthCheckConfig, at_ms: number): boolean {
    const { ChildHealthChecks: children = [], HealthThreshold = children.length, RoutingControlArn = '' } = config;
    const isWell =
      config.Type === 'CALCULATED'
        ? children.filter((id) => this.healthy(id, at_ms)).length >= HealthThreshold
        : this.#links.routingControls?.isOn(RoutingControlArn, at_ms) === true;
    return (config.Disabled === true || isWell) !== (config.Inverted === true);
  }

  instants(): number[] {
    const probed = [...this.#checks.values()].flatMap(({ history, absences }) => [
      ...timeline(history).map((change) => change.at_ms),
      ...absences.flatMap(({ from_ms, to_ms }) => [from_ms, to_ms].filter(Number.isFinite)),
    ]);
    return [...probed, ...(this.#links.routingControls?.instants() ?? [])];
  }

  #apply(check: Check, config: HealthCheckConfig, version: number): void {
    check.applied = config;
    check.appliedVersion = version;
    const settings = [...check.history.settings, settingsOf(config, this.#links.clock.now_ms())];
    check.history = { ...check.history, settings };
    this.#record(check);
  }

  #record(check: Check): void {
    const observation = this.#observe(check.applied, this.#links.clock.now_ms());
    const last = check.history.observations.at(-1);
    if (last?.ok === observation.ok && last.status === observation.status) return;
    check.history = { ...check.history, observations: [...check.history.observations, observation] };
  }

  #observe(config: HealthCheckConfig, at_ms: number): Observation {
    if (isDerived(config)) return { at_ms, status: undefined, ok: true };
    const status = this.#links.probe(targetOf(config));
    // "A 2xx or 3xx status code within two seconds after connecting" (Developer Guide, how it determines health).
    return { at_ms, status, ok: status !== undefined && status >= 200 && status < 400 };
  }
}

export function describeCheck(check: Check): HealthCheck {
  return {
    Id: check.id,
    CallerReference: check.callerReference,
    HealthCheckConfig: check.config,
    HealthCheckVersion: check.version,
  };
}

function settingsOf(config: HealthCheckConfig, at_ms: number): Settings {
  return {
    at_ms,
    threshold: config.FailureThreshold ?? 3,
    inverted: config.Inverted ?? false,
    disabled: config.Disabled ?? false,
  };
}

/**
 * Caches the targets, because every endpoint is probed every second. A configuration never changes: an update replaces
 * it.
 */
const targets = new WeakMap<HealthCheckConfig, ProbeTarget>();

function targetOf(config: HealthCheckConfig): ProbeTarget {
  const known = targets.get(config) ?? makeTarget(config);
  targets.set(config, known);
  return known;
}

function makeTarget(config: HealthCheckConfig): ProbeTarget {
  const secure = config.Type === 'HTTPS';
  const host = config.FullyQualifiedDomainName ?? config.IPAddress ?? '';
  const port = config.Port ?? (secure ? 443 : 80);
  const path = config.ResourcePath ?? '/';
  const url = URL.parse(
    `${secure ? 'https' : 'http'}://${host.includes(':') ? `[${host}]` : host}:${port}${path.startsWith('/') ? '' : '/'}${path}`,
  );
  if (url === null) throw new AwsError('InvalidInput', `${host} is not a valid domain name or IP address.`);
  return { url, address: config.IPAddress };
}

function checkedConfig(config: HealthCheckConfig): HealthCheckConfig {
  if (isDerived(config)) return checkedDerived(config);
  if (!PROBING_TYPES.includes(config.Type ?? '')) {
    throw new AwsError('NotImplemented', `The sandbox does not simulate health checks of type ${config.Type}.`);
  }
  if (config.FullyQualifiedDomainName === undefined && config.IPAddress === undefined) {
    throw new AwsError('InvalidInput', 'Either IPAddress or FullyQualifiedDomainName is required.');
  }
  const interval = config.RequestInterval ?? 30;
  if (interval !== 10 && interval !== 30) throw new AwsError('InvalidInput', 'RequestInterval must be 10 or 30.');
  const threshold = config.FailureThreshold ?? 3;
  if (!Number.isInteger(threshold) || threshold < 1 || threshold > 10) {
    throw new AwsError('InvalidInput', 'FailureThreshold must be between 1 and 10.');
  }
  return { ...config, RequestInterval: interval, FailureThreshold: threshold };
}

/** API reference, HealthCheckConfig: what each type needs. */
function checkedDerived(config: HealthCheckConfig): HealthCheckConfig {
  const { ChildHealthChecks: children = [], HealthThreshold: threshold = children.length } = config;
  if (config.Type === 'RECOVERY_CONTROL') {
    if (config.RoutingControlArn !== undefined) return config;
    throw new AwsError('InvalidInput', 'RoutingControlArn is required for the type RECOVERY_CONTROL.');
  }
  if (children.length === 0) throw new AwsError('InvalidInput', 'ChildHealthChecks is required for CALCULATED.');
  if (threshold < 0 || threshold > 256) throw new AwsError('InvalidInput', 'HealthThreshold must be from 0 to 256.');
  return { ...config, HealthThreshold: threshold };
}

/**
 * Returns the updated configuration. Members that the request leaves out stay (API reference, UpdateHealthCheck).
 * ResetElements names those to remove.
 */
function updatedConfig(config: HealthCheckConfig, input: UpdateHealthCheckRequest): HealthCheckConfig {
  const { HealthCheckId: _id, HealthCheckVersion: _version, ResetElements: reset, ...given } = input;
  const updated: HealthCheckConfig = { ...config };
  for (const element of reset ?? []) {
    if (element === 'FullyQualifiedDomainName') delete updated.FullyQualifiedDomainName;
    else if (element === 'ResourcePath') delete updated.ResourcePath;
    else if (element === 'Regions') delete updated.Regions;
    else throw new AwsError('NotImplemented', `The sandbox does not simulate resetting ${element}.`);
  }
  return { ...updated, ...Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)) };
}
