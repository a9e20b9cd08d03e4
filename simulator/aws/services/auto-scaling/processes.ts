import type { ScalingProcessQuery } from '@aws-sdk/client-auto-scaling';
import type { Operation } from '../../service.ts';
import { type AutoScalingState, invalid, PROCESSES, type ProcessName } from './state.ts';

/**
 * The operations that suspend and resume a group's scaling processes. Only Launch, Terminate, AddToLoadBalancer and
 * ScheduledActions are simulated, so suspending another process has no effect.
 */
export function processOperations(state: AutoScalingState): Record<string, Operation> {
  return {
    SuspendProcesses: (input: ScalingProcessQuery, call) => {
      const group = state.group(call, input.AutoScalingGroupName);
      for (const name of named(input)) {
        if (!group.suspended.has(name)) group.suspended.set(name, state.options.clock.now_ms());
      }
      return {};
    },
    ResumeProcesses: (input: ScalingProcessQuery, call) => {
      const group = state.group(call, input.AutoScalingGroupName);
      for (const name of named(input)) group.suspended.delete(name);
      // The group now launches or terminates the instances that it could not meanwhile.
      state.reconcile(group);
      return {};
    },
  };
}

/** "If you omit this property, all processes are specified" (API reference): Terminate too. */
function named({ ScalingProcesses: given = [] }: ScalingProcessQuery): readonly ProcessName[] {
  if (given.length === 0) return PROCESSES;
  return given.map((name) => {
    const found = PROCESSES.find((one) => one === name);
    if (found === undefined) throw invalid(`Invalid process type: ${name}`);
    return found;
  });
}
