import {
  evaluateHomeSamples,
  type HomeObservation,
  type HomePart,
  type HomePartVerdict,
  type HomePartVerdicts,
  type HomeVerdict,
  type Probe,
} from '../../core/plan/placement/home.ts';

/** Probes that say just this of one part. */
const PROBES: Readonly<Record<HomePart, Readonly<Record<HomePartVerdict, readonly Probe['result'][]>>>> = {
  frontDoor: { healthy: ['ok'], impaired: ['failing'], lost: ['silent'], unknown: ['fenced'] },
  database: { healthy: ['ok'], impaired: ['ok', 'stopped'], lost: ['stopped'], unknown: ['untold'] },
  controlPlane: { healthy: ['ok', 'ok'], impaired: ['ok', 'failing'], lost: ['silent', 'silent'], unknown: [] },
  capacity: { healthy: ['ok'], impaired: ['failing'], lost: ['stopped'], unknown: ['untold'] },
};

export const probesOf = (parts: HomePartVerdicts): readonly Probe[] =>
  (Object.entries(parts) as [HomePart, HomePartVerdict][]).flatMap(([part, verdict]) =>
    PROBES[part][verdict].map((result, index) => ({ part, what: `${part} ${index + 1}`, result, detail: '' })),
  );

const WELL: HomePartVerdicts = {
  frontDoor: 'healthy',
  database: 'healthy',
  controlPlane: 'healthy',
  capacity: 'healthy',
};
export const HOMES = {
  healthy: WELL,
  /** Users get 503, and RDS does not say how the database is: what is left is a failover. */
  impaired: { ...WELL, frontDoor: 'impaired', database: 'unknown', controlPlane: 'impaired' },
  lost: { frontDoor: 'lost', database: 'unknown', controlPlane: 'lost', capacity: 'unknown' },
} as const satisfies Record<HomeVerdict, HomePartVerdicts>;

/** Home as two looks saw it that agree, the first of them at `at`. */
export function homeOf(parts: Partial<HomePartVerdicts>, at: string): HomeObservation {
  const probes = probesOf({ ...WELL, ...parts });
  return evaluateHomeSamples(
    [0, 8].map((later_s) => ({ at: new Date(Date.parse(at) + later_s * 1000).toISOString(), probes })),
  );
}
