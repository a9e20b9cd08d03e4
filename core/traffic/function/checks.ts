import { checkEach, type ReadinessCheck } from '../../checks/check.ts';
import { TRAFFIC_SWITCH_NAME } from '../../drivers/switch-state.ts';
import { evaluateTrafficSwitch, TRAFFIC_SWITCH_CHECK } from '../driver-check.ts';
import { checkSwitchFunctions, readFunctionSwitch } from '../switch-checks.ts';

const KEY = 'traffic.function';

const functionCheck: ReadinessCheck = {
  ...TRAFFIC_SWITCH_CHECK,
  run: async (context) => {
    const { app } = context;
    if (app.traffic.strategy !== 'function') return [];
    const functions = app.traffic.function;
    const checkObservation = async () =>
      evaluateTrafficSwitch(
        context,
        await readFunctionSwitch(context, functions, TRAFFIC_SWITCH_NAME, KEY),
        (side) => `set it to ${app[side]} in the system behind ${functions.set}`,
      );
    return checkEach([checkObservation, () => checkSwitchFunctions(context, functions, KEY)], (check) => check());
  },
};

export const FUNCTION_TRAFFIC_CHECKS: readonly ReadinessCheck[] = [functionCheck];
