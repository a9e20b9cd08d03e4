import type { StepId } from '../../../core/base/step-rules.ts';
import type { FaultOf } from '../../../simulator/aws/latency.ts';
import { denyCall, isReadOfStep } from '../../world/denied-reads.ts';
import type { Ability, Trouble } from '../stage.ts';
import { hasDatabase } from './faults.ts';

const denyReadsOf = (step: StepId, hinders: readonly Ability[]): Trouble => ({
  hinders,
  begin: (stage) => {
    const { rules } = stage.world;
    const deniedActions = new Set<string>();
    const rule: FaultOf = (call) => {
      if (call.caller.name !== `muster-step-${step}` || !isReadOfStep(call)) return undefined;
      if (!deniedActions.has(call.action)) stage.note(`AWS denies ${call.action} to ${step}`);
      deniedActions.add(call.action);
      return denyCall(call);
    };
    rules.push(rule);
    return () => void rules.splice(rules.indexOf(rule), 1);
  },
});

/** A policy denies one step's role all its reads of the application. */
export const DENIED_READS: Readonly<Record<string, Trouble>> = {
  'read-denied:promote-database': { ...denyReadsOf('promote-database', ['database']), fits: hasDatabase },
  'read-denied:scale-out': { ...denyReadsOf('scale-out', ['capacity']), fits: ({ services }) => services.length > 0 },
  'read-denied:switch-traffic': denyReadsOf('switch-traffic', ['routing']),
};
