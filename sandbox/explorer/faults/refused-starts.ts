import type { Side } from '../../../core/base/side.ts';
import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import type { FaultOf } from '../../../simulator/aws/latency.ts';
import { isMusters } from '../../rehearsal/invariants/rule.ts';
import type { Trouble } from '../stage.ts';
import { runsOnLambda } from './faults.ts';

const isStart = ({ action, input }: FaultPoint): boolean =>
  /^(Put|Delete)FunctionConcurrency$/.test(action) && input['ReservedConcurrentExecutions'] !== 0;

/**
 * Refuses Muster's start of the function in the middle of a service's list. If there are three or more, neither the
 * health check nor the test write calls it. All other functions can be started.
 */
const failStart = (side: Side): Trouble => ({
  fits: runsOnLambda,
  hinders: ['capacity'],
  begin: ({ app: { config }, world: { rules } }) => {
    const functions = config.services.find((service) => service.kind === 'lambda')?.[side].functions ?? [];
    const name = functions[Math.floor(functions.length / 2)];
    const fail: FaultOf = (call) =>
      call.region === config[side] && isMusters(call) && isStart(call) && call.input['FunctionName'] === name
        ? { kind: 'error', code: 'InvalidParameterValueException', status: 400, message: 'not now', latency_ms: 100 }
        : undefined;
    rules.push(fail);
    return () => void rules.splice(rules.indexOf(fail), 1);
  },
});

export const REFUSED_STARTS: Readonly<Record<string, Trouble>> = {
  'home-start-refused': failStart('home'),
  'standby-start-refused': failStart('standby'),
};
