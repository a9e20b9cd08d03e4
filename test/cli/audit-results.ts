import type { ApplicationAudit, Audit, Finding, Part } from '../../cli/audit/result.ts';

export const buildPart = (kind: Part['kind'], name: string): Part => ({
  id: `${kind} ${name}`,
  kind,
  name,
  home: { state: 'named', name: `${name}-east` },
  standby: { state: 'named', name: `${name}-west` },
});

const FINDINGS: Readonly<Record<Audit['verdict'], readonly Finding['verdict'][]>> = {
  'not-ready': ['fail', 'unknown', 'warn'],
  unknown: ['unknown'],
  ready: ['warn'],
};

/** Returns a result with the name in each of its texts. Its findings concern the standby's service. */
export const buildApplicationAudit = (name: string, verdict: Audit['verdict']): ApplicationAudit => ({
  name,
  names: [name],
  verdict,
  home: 'us-east-2',
  standby: 'us-west-2',
  parts: [buildPart('traffic', name), buildPart('service', name), buildPart('database', name)],
  lag_s: 0.2,
  promote: {
    method: null,
    methodTitle: name,
    loss_s: 1,
    downtime_s: [180, 720],
    steps: [{ title: name, region: name, calls: [name] }],
  },
  findings: FINDINGS[verdict].map((each) => ({
    check: 'images',
    verdict: each,
    what: `the image of ${name} is missing`,
    fix: `run \`docker push ${name}\``,
    part: `service ${name}`,
    side: 'standby',
  })),
  passed: [name],
  assumed: [`assumed for ${name}`],
  notChecked: [name],
});

export const buildAudit = (verdict: Audit['verdict'], applications: readonly ApplicationAudit[]): Audit => ({
  version: 1,
  at: '2026-11-20T09:45:05.000Z',
  account: '111122223333',
  verdict,
  applications,
  notChecked: applications.slice(0, 2).map(({ name }) => `a queue of ${name}`),
  calls: { 'ecs:ListClusters': 2 },
});
