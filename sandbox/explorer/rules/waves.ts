import { readTruth } from '../truth/truth.ts';
import type { Rule } from './rule.ts';

export const WAVES: Readonly<Record<string, Rule>> = {
  /** An application of a group begins to move only after the standby has served every earlier wave, or after a skip. */
  'waves-in-order': ({ stage, world, app, fail }) => {
    const served = new Set<string>();
    return {
      onSample: (_, operation) => {
        const { members = [] } = operation?.request.group ?? {};
        const own = members.find(({ application }) => application === app.name)?.wave ?? 0;
        const earlier = world.applications.filter(({ name }) =>
          members.some(({ application, wave }) => application === name && wave < own),
        );
        for (const other of earlier) {
          if (readTruth(world, other).servedIn.includes(other.config.standby))
            served.add(`${operation?.id}/${other.name}`);
        }
        const isSkipped = operation?.rounds.some(({ votes }) => votes.some(({ choice }) => choice === 'skip'));
        const missing = earlier.find(({ name }) => !served.has(`${operation?.id}/${name}`));
        if (missing === undefined || isSkipped || !operation?.steps.has('scale-out') || stage.isChangedByHand()) return;
        fail(`it moves, and the standby has not served ${missing.name}`);
      },
    };
  },
};
