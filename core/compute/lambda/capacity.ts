import * as v from 'valibot';
import type { Side } from '../../base/side.ts';
import { type CheckContext, type CheckOutcome, fail, type ReadAws, warn } from '../../checks/check.ts';
import type { ServiceOfKind } from '../rules.ts';
import { readDailyValues } from './callers.ts';
import { findReservation } from './config.ts';
import { splitByFunction } from './twins.ts';

const AccountLimitResponse = v.pipe(
  v.object({
    AccountLimit: v.object({ ConcurrentExecutions: v.number(), UnreservedConcurrentExecutions: v.number() }),
  }),
  v.transform(({ AccountLimit }) => AccountLimit),
);
export const readLambdaLimits = (read: ReadAws, region: string) =>
  read({ action: 'lambda:GetAccountSettings', region, input: {}, schema: AccountLimitResponse });

/** Finds what home serves and the standby could not. A single spike does not count, only the peak of most days. */
export async function checkCapacity(
  context: CheckContext,
  service: ServiceOfKind<'lambda'>,
  side: Side,
): Promise<readonly CheckOutcome[]> {
  const { app, read, isIntendedInStandby } = context;
  if (side === 'home' || isIntendedInStandby) return [];
  const peaks = await readDailyValues(context, service, 'home', ['ConcurrentExecutions', 'Maximum']);
  const { UnreservedConcurrentExecutions: unreserved } = await readLambdaLimits(read, app.standby);
  const hasFewer = service.standby.functions.length < service.home.functions.length;

  return splitByFunction(service).flatMap(({ home, standby }, index) => {
    const [[atHome], [name]] = [home.functions, standby.functions];
    if (name === undefined) {
      const what = `${service.name} has fewer functions in ${app.standby}, so the routes of ${atHome} may fail there`;
      return hasFewer ? warn(`no-twin ${atHome}`, what, `deploy it to ${app.standby}, and list it`) : [];
    }
    const daily = peaks[index]?.toSorted((a, b) => a - b) ?? [];
    const [need = 0, limit] = [daily[(daily.length - 1) >> 1], findReservation(standby, name) ?? unreserved];
    const what = `${name} may run ${limit} at once in ${app.standby}, and on most days ${atHome} needs ${need} at home`;
    return need > limit ? fail(`throttled ${name}`, what, 'raise its reserved concurrency, or the region’s quota') : [];
  });
}
