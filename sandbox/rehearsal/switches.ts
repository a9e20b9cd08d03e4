import type { RunningApplication } from '../world/applications.ts';
import { readNameRegion } from '../world/name-switches.ts';
import type { World } from '../world/world.ts';

export interface SwitchLine {
  readonly name: string;
  readonly leadsTo: readonly string[];
}

/** Returns the regions to which each of `switches` is set. */
export const listSwitchLines = (
  world: World,
  { name: application, config: app }: RunningApplication,
): readonly SwitchLine[] =>
  (app.switches ?? []).map((config) => ({
    name: config.name,
    leadsTo:
      config.kind === 'function'
        ? world.switchStandIns.getLeadsTo(application, config.name)
        : [readNameRegion(app, config, world.accounts.of(app).route53) ?? []].flat(),
  }));
