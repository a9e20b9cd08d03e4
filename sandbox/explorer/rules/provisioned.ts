import { SIDES, type Side } from '../../../core/base/side.ts';
import { listLowered } from '../../world/modes.ts';
import { findProvisionedFunction, PROVISIONED } from '../settings/writer-settings.ts';
import { MINUTE_MS } from '../stage.ts';
import type { Rule, Scene } from './rule.ts';

/** A run of the reconciler with time to spare, and an hourly run of readiness. */
const LIMIT_MS = { restored: 5 * MINUTE_MS, reported: 70 * MINUTE_MS };

/** Returns the aliases and versions that lack their counts while the function runs. */
function listLacking({ app, world }: Scene, side: Side): readonly (readonly [string, number])[] {
  const spec = findProvisionedFunction(app, side)?.spec;
  if (spec === undefined || spec.reservedConcurrency === 0 || !world.environment.regionServes(app.config[side]))
    return [];
  return Object.entries(PROVISIONED[side]).filter(([qualifier, count]) => spec.provisioned?.[qualifier] !== count);
}

function isReported({ app, world }: Scene, side: Side, qualifier: string): boolean {
  const event = world.ledger().get(world.streams.ready(app.name))?.at(-1)?.event;
  const findings = event?.type === 'readiness-changed' ? event.data.state.findings : [];
  return findings.some(({ id }) => id.startsWith('unprovisioned ') && id.endsWith(` ${app.config[side]} ${qualifier}`));
}

export const PROVISIONED_CONCURRENCY: Readonly<Record<string, Rule>> = {
  /** No count is ever forgotten. A running function gets it back, or a finding says that it has not. */
  'provisioned-comes-back': (scene) => {
    const { stage, world, app, setup, fail } = scene;
    if (setup['provisioned'] === undefined || app.name !== 'shop') return {};
    const excusedAt_ms = { home: stage.now_ms(), standby: stage.now_ms() };

    const checkSide = (side: Side): void => {
      const waited_ms = stage.now_ms() - excusedAt_ms[side];
      const canRestore =
        setup['provisioned'] !== 'canary' && !stage.isChangedByHand() && listLowered(world.config).length === 0;
      for (const [qualifier, count] of listLacking(scene, side)) {
        const subject = `the alias or version ${qualifier} in ${app.config[side]} lacks its provisioned concurrency`;
        const tag = findProvisionedFunction(app, side)?.spec.tags?.[`muster:provisioned:${qualifier}`];
        if (tag !== String(count)) fail(`${subject}, and no tag has the count`);
        if (waited_ms > LIMIT_MS[canRestore ? 'restored' : 'reported'] && !isReported(scene, side, qualifier))
          fail(`${subject}, and no finding says so`);
      }
    };

    return {
      onSample: (_, operation) => {
        for (const side of SIDES)
          if (operation !== undefined || stage.faults.size > 0 || listLacking(scene, side).length === 0)
            excusedAt_ms[side] = stage.now_ms();
      },
      onEnd: () => SIDES.forEach(checkSide),
    };
  },
};
