import { type Act, PLAIN_ACT, PLAIN_TROUBLE, type Run } from './run.ts';

/** Returns copies of `value` in which one field has its plain value. */
const listPlainer = <T extends object>(value: T, plain: Partial<T>): T[] =>
  (Object.keys(plain) as (keyof T)[]).flatMap((key) =>
    value[key] === plain[key] ? [] : [{ ...value, [key]: plain[key] }],
  );

/** Returns the runs that lack one thing of this one. Those that save most time come first. */
function listSmaller(run: Run): Run[] {
  const { setup, acts } = run;
  const { troubles: _, ...plainAct } = PLAIN_ACT;
  const changeActs = (change: (act: Act) => Act[]): Run[] =>
    acts.flatMap((act, nth) => change(act).map((changed) => ({ ...run, acts: acts.with(nth, changed) })));
  const keys = Object.keys(setup);
  const keep = (kept: readonly string[]): Run => ({
    ...run,
    setup: Object.fromEntries(Object.entries(setup).filter(([key]) => kept.includes(key))),
  });
  return [
    ...(acts.length > 1 ? acts.map((_, nth) => ({ ...run, acts: acts.toSpliced(nth, 1) })).reverse() : []),
    ...changeActs((act) => act.troubles.map((_, nth) => ({ ...act, troubles: act.troubles.toSpliced(nth, 1) }))),
    ...keys.map((key) => keep(keys.filter((other) => other !== key))).reverse(),
    ...changeActs((act) => listPlainer<Act>(act, plainAct)),
    ...changeActs((act) =>
      act.troubles.flatMap((trouble, nth) =>
        listPlainer(trouble, { after_s: PLAIN_TROUBLE.after_s }).map((one) => ({
          ...act,
          troubles: act.troubles.with(nth, one),
        })),
      ),
    ),
  ];
}

/** Minimizes a failing run: removes one element at a time, and keeps each removal after which the run still fails. */
export async function shrinkRun(run: Run, stillFails: (run: Run) => Promise<boolean>): Promise<Run> {
  let smallest = run;
  for (let nth = 0; ; ) {
    const next = listSmaller(smallest)[nth];
    if (next === undefined) return smallest;
    if (await stillFails(next)) smallest = next;
    else nth += 1;
  }
}
