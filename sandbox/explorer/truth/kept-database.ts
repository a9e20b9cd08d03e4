import { parseStream } from '../../../core/base/streams.ts';
import type { RunningApplication } from '../../world/applications.ts';
import type { World } from '../../world/world.ts';

/** Makes the database that approvers chose with `keep` the true writer, from their move's point of no return. */
export function followKeptDatabases(world: World): void {
  const follow = (id: string): void => {
    const { application, noReturn, plan } = world.operation(id) ?? {};
    if (noReturn !== undefined && plan?.database.choice !== undefined)
      world.applications.find(({ name }) => name === application)?.keepDatabase(plan.to);
  };
  world.onLedger.push(({ keys }) => {
    const stream = parseStream(keys['stream']?.S ?? '');
    // The ledger's view has the event only after all listeners ran.
    if (stream?.kind === 'abort') world.clock.after(0, () => follow(stream.name));
    if (stream?.kind === 'op' && world.applications.some(isHomePromoting))
      world.clock.after(0, () => followAdoption(world, stream.name));
  });
}

const isHomePromoting = ({ config: { database, home }, services }: RunningApplication): boolean =>
  database.kind !== 'none' && services.rds.isPromoting(home, database.home);

/** A forced promote that replaces a failback keeps the standby's database, even if home's promotion ends later. */
function followAdoption(world: World, id: string): void {
  const { application, ended, plan, steps } = world.operation(id) ?? {};
  const app = world.applications.find(({ name }) => name === application);
  if (app === undefined || ended !== undefined || !isHomePromoting(app)) return;
  if (plan?.forced && plan.to === app.config.standby && steps?.get('promote-database')?.outcome === 'adopted')
    app.keepDatabaseDespitePromotion(plan.to);
}
