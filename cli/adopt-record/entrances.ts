import { splitByEntrance } from '../../core/base/config/entrances.ts';
import type { StopTraffic } from '../../core/traffic/stop/pair.ts';
import { adoptRecord } from './adopt.ts';
import type { AdoptDependencies } from './checks.ts';

interface AdoptOptions {
  readonly isConfirmed: boolean;
  readonly describeFailure: (error: unknown, entrance: StopTraffic) => string;
}

/**
 * Adopts the records of each entrance with a batch of its own, the main one first. Returns the exit status. Throws only
 * if no record has been changed. A further entrance that fails does not stop the others.
 */
export async function adoptEntrances(
  dependencies: AdoptDependencies,
  traffic: StopTraffic,
  { isConfirmed, describeFailure }: AdoptOptions,
): Promise<number> {
  const { terminal } = dependencies;
  const entrances = splitByEntrance(traffic);
  const openNames: string[] = [];
  for (const [index, entrance] of entrances.entries()) {
    if (entrances.length > 1) terminal.print(`\nEntrance ${index + 1} of ${entrances.length}: ${entrance.record}`);
    const status = await adoptRecord(dependencies, entrance, { isConfirmed }).catch((error: unknown) => {
      if (index === 0) throw error;
      terminal.printError(`${describeFailure(error, entrance)}.\n${entrance.record} was not changed.`);
      return 1;
    });
    if (status !== 0) openNames.push(entrance.record);
  }
  if (openNames.length > 0 && entrances.length > 1)
    terminal.printError(
      `\nNo failover pair is confirmed for ${openNames.join(', ')}. Follow the advice above, then run this command again.`,
    );
  return openNames.length === 0 ? 0 : 1;
}
