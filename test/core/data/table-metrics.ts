/** A minute's write units and latency. `empty` writes change nothing. Own writes without a latency have not arrived. */
type Minute = Partial<Record<'own' | 'empty' | 'replicated' | 'latency_ms', number>>;

/** Invented tables. Minute 0 is now. */
const TABLES = {
  busy: () => ({ own: 90, latency_ms: 900 }),
  idle: () => ({}),
  'failed-condition': (minute) => ({ empty: Number(minute % 11 === 0) }),
  'empty-job': (minute) => ({ empty: minute % 5 === 0 ? 400 : 0 }),
  'empty-test-write': () => ({ empty: 1 }),
  'one-replicated': (minute) => ({ replicated: Number(minute === -9) }),
  'only-replicated': () => ({ replicated: 6 }),
  'stall-busy': (minute) => ({ own: 90, empty: 3, ...(minute < -20 && { latency_ms: 900 }) }),
  'stall-old': () => ({ own: 1 }),
  'stall-both-write': (minute) => ({ own: 4, replicated: 30, ...(minute < -20 && { latency_ms: 900 }) }),
  'stall-after-lag': (minute) => (minute === -20 ? { own: 9, latency_ms: 400_000 } : { own: Number(minute === -8) }),
  'stall-quiet': (minute) => ({ own: Number(minute === -12) }),
} satisfies Record<string, (minute: number) => Minute>;
export type TableCase = keyof typeof TABLES;

/** The ways in which AWS may publish a table's metrics (docs/internals/aws-checks.md). */
export const BEHAVIOURS = ['documented', 'own-total', 'no-source', 'five-minutes'] as const;
export type Behaviour = (typeof BEHAVIOURS)[number];

interface Series {
  readonly metricName: string;
  readonly dimensions: Readonly<Record<string, string>>;
  readonly delay_minutes: number;
  readonly sample: (minute: number) => number | undefined;
}

export function listTableSeries(name: TableCase, behaviour: Behaviour, to: string): readonly Series[] {
  const read = (minute: number): Required<Minute> => ({
    own: 0,
    empty: 0,
    replicated: 0,
    latency_ms: 0,
    ...TABLES[name](minute),
  });
  const period_minutes = behaviour === 'five-minutes' ? 5 : 1;
  const units = { metricName: 'ConsumedWriteCapacityUnits', delay_minutes: 1 };
  return [
    {
      metricName: 'ReplicationLatency',
      dimensions: { ReceivingRegion: to },
      delay_minutes: period_minutes,
      sample: (minute) => {
        if (minute % period_minutes !== 0) return undefined;
        return (
          Math.max(...Array.from({ length: period_minutes }, (_, index) => read(minute + index).latency_ms)) ||
          undefined
        );
      },
    },
    {
      ...units,
      dimensions: {},
      sample: (minute) => {
        const { own, empty, replicated } = read(minute);
        return own + empty + (behaviour === 'own-total' ? 0 : replicated);
      },
    },
    {
      ...units,
      dimensions: { Source: 'GlobalTable' },
      sample: (minute) => (behaviour !== 'no-source' && read(minute).replicated) || undefined,
    },
  ];
}
