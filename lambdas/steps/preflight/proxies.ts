import { hasDatabase, needsWritesStopped } from '../../../core/data/kinds.ts';
import type { HomeFinding, Topology } from '../../../core/plan/placement/topology.ts';
import { listFormerProxies } from '../../../core/steps/snapshot-stale/proxies.ts';
import { getBestEffortOptions } from '../../base/client-options.ts';
import { createProxyClient, type ProxyObserved } from '../../data/proxies.ts';
import type { StepContext } from '../../runner/step.ts';
import { observeProxies } from '../proxies.ts';
import { readRecordedShape } from '../stale-home.ts';

const LIST_TIMEOUT_MS = 3_000;

interface FailbackProxies extends Pick<Topology, 'formerProxies' | 'oldWriterProxies'> {
  readonly findings: readonly HomeFinding[];
}

/** Observes, before a failback's last question, the proxies at home that users would wait for, and those of the standby. */
export async function observeFailbackProxies(context: StepContext): Promise<FailbackProxies> {
  const { configuredApp: app, operation } = context;
  if (!hasDatabase(app)) return { findings: [] };

  // People may have replaced home's database themselves, so the reconciler's record counts too.
  const former = listFormerProxies(operation);
  const names = [...new Set([...former, ...((await readRecordedShape(context))?.proxies ?? [])])];
  const oldWriter = createProxyClient(app, app.standby, getBestEffortOptions(app, LIST_TIMEOUT_MS));
  const [observed, oldWriterProxies] = await Promise.all([
    observeProxies(context, names),
    needsWritesStopped(operation.plan) ? oldWriter.list().catch(() => []) : [],
  ]);

  // AWS does not say which health a sound proxy shows for a secondary cluster, so only a new target must be available.
  const pending = observed.known
    ? observed.value.filter(({ health, leadsTo, name }) =>
        leadsTo === 'database' ? health !== 'AVAILABLE' && former.includes(name) : leadsTo !== 'gone',
      )
    : names.map((name) => ({ name, leadsTo: 'database', health: observed.why }) as const);
  const findings = pending.map((proxy) => toFinding(proxy, app.home));
  return { formerProxies: pending.map(({ name }) => name), oldWriterProxies, findings };
}

const EXPLANATIONS: Partial<Record<ProxyObserved['leadsTo'], readonly [state: string, fix: string]>> = {
  nothing: [
    'has no target until the writer has moved',
    'none is needed, but users wait while Muster registers the database',
  ],
  elsewhere: [
    'points to another database',
    'if nothing else uses it, remove its target with aws rds deregister-db-proxy-targets. Otherwise users will wait for a Skip',
  ],
};

function toFinding({ health, leadsTo, name }: ProxyObserved, region: string): HomeFinding {
  const [state, fix] = EXPLANATIONS[leadsTo] ?? [
    `is not seen to reach its database (${health})`,
    'check its secret and the security groups, or users will wait for it',
  ];
  return { check: 'database-proxies', state: 'found', what: `the proxy ${name} in ${region} ${state}`, fix };
}
