import { shellQuote } from '../../base/shell.ts';
import type { CountEvent } from '../../drivers/protocol.ts';
import { DRIVER_RULES, identifyService } from '../driver.ts';
import { COUNT_DRIVER_SCRIPT } from '../driver-script.ts';
import type { ComputeRules, ServiceOfKind } from '../rules.ts';

/** `fileb://` works with both versions of the AWS command line. */
const formatInvokeCommand = (service: ServiceOfKind<'function'>, event: CountEvent): string =>
  `aws lambda invoke --region ${event.region} --function-name ${service.function[event.do]} --payload fileb://<(echo ${shellQuote(JSON.stringify(event))}) --query 'FunctionError || \`""\`' --output text /dev/stdout`;

export const createFunctionRules = (service: ServiceOfKind<'function'>): ComputeRules => ({
  ...DRIVER_RULES,
  title: 'Your driver',
  neededApi: `the driver of ${service.name}`,
  countNoun: 'replica',
  drainsBeforeStop: false,
  listScaleCommands: (_side, region, { min, desired, max }) => [
    formatInvokeCommand(service, { version: 1, do: 'set', ...identifyService(service, region), min, desired, max }),
  ],
  formatStoppingCommand: (_side, region) =>
    `${formatInvokeCommand(service, { version: 1, do: 'observe', ...identifyService(service, region) })} | sed '/"present": *0[,}]/d'`,
  listRestartCommands: () => [],
  formatImageUpdate: (_side, region) => `change only the image of ${service.name} in ${region}, with your own tools`,
  advice: {
    stopResult: 'an answer of your driver without `error`',
    startFailure: 'the answer and the log of your driver say why replicas do not start',
  },
  getScriptVariables: () => ({
    KIND: 'count_driver',
    OBSERVE_FUNCTION: service.function.observe,
    SET_FUNCTION: service.function.set,
  }),
  script: COUNT_DRIVER_SCRIPT,
});
