import { deployTeam, type Setup, type Team } from './team.ts';

/** Turns an example with the strategy `record` into one with `manual`, and without a region header. */
export const toManual = (text: string): string =>
  text.replace('strategy: record', 'strategy: manual').replace(/ +(hostedZoneId|record: drill|regionHeader).*\n/g, '');

export const MANUAL: Setup = { file: 'aurora', edit: toManual, keys: { mode: 'drill' } };

/** Changes the record at the DNS provider. */
export function setRecord({ app, world }: Team, change: { region?: string; isProxied?: boolean }): void {
  const { foreignNames } = world.switchStandIns;
  const { record } = app.config.traffic;
  foreignNames.set(record, { region: app.config.home, ...foreignNames.get(record), ...change });
  world.touch();
}

export function addProxy(team: Team): Promise<void> {
  setRecord(team, { isProxied: true });
  return team.pass(130);
}

export async function deployManual(isProxied: boolean, setup: Partial<Setup> = {}): Promise<Team> {
  const team = await deployTeam({ ...MANUAL, ...setup, keys: { ...MANUAL.keys, ...setup.keys } });
  if (isProxied) await addProxy(team);
  await team.runChecks();
  return team;
}
