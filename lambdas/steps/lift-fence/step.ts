import type { ListenerBlockState } from '../../../core/aws/block-rules.ts';
import { type CallResult, LISTENER_CLOSED, LISTENER_OPEN } from '../../../core/events/fence.ts';
import { liftFence as definition, listListenersToOpen } from '../../../core/steps/lift-fence/definition.ts';
import { getClientOptions } from '../../base/client-options.ts';
import { STANDARD_RETRY } from '../../base/clients.ts';
import { tryCall } from '../../base/errors.ts';
import { createBlockRuleClient } from '../../compute/block-rule.ts';
import type { Decision, Step, StepChange } from '../../runner/step.ts';

/** Reopens the target region's listeners to users, by deleting Muster's own 503 rule and no other. */
export const liftFence: Step<readonly CallResult<ListenerBlockState>[], string> = {
  definition,
  getTimeLimit_s: () => 5 * 60,
  atLimit: 'pause',
  observe: ({ configuredApp, operation }) => {
    const { to } = operation.plan;
    const blockRules = createBlockRuleClient(to, getClientOptions(configuredApp, STANDARD_RETRY), configuredApp);
    const observeListener = async (arn: string): Promise<ListenerBlockState> => ({
      arn,
      isBlocking: await blockRules.hasBlockRule(arn),
      blocker: undefined,
    });
    return Promise.all(listListenersToOpen(to, configuredApp).map((arn) => tryCall(observeListener(arn))));
  },
  decide: (observation, { operation, state }) =>
    decideFenceLift(observation, operation.plan.to, (state?.acts.length ?? 0) > 0),
  perform: (listenerArn, { configuredApp, operation }) =>
    createBlockRuleClient(
      operation.plan.to,
      getClientOptions(configuredApp, STANDARD_RETRY),
      configuredApp,
    ).deleteBlockRules(listenerArn),
};

function decideFenceLift(
  observation: readonly CallResult<ListenerBlockState>[],
  region: string,
  hasActed: boolean,
): Decision<string> {
  const changes = observation.flatMap((result): StepChange<string>[] => {
    if (!result.ok || !result.value.isBlocking) return [];
    const { arn } = result.value;
    return [
      {
        action: arn,
        act: { kind: 'open-listener', listener: arn },
        change: { resource: { kind: 'listener', name: arn }, region, before: LISTENER_CLOSED, after: LISTENER_OPEN },
      },
    ];
  });
  if (changes.length > 0) return { do: 'change', changes };
  const failures = observation.flatMap((result) => (result.ok ? [] : [result.failure.text]));
  if (failures.length > 0) return { do: 'wait', why: `not seen: ${failures.join('; ')}` };
  return {
    do: 'done',
    outcome: hasActed ? 'done' : 'adopted',
    detail: `no rule of Muster turns users away in ${region}`,
  };
}
