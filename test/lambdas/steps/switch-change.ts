import type { Act } from '../../../core/aws/acts.ts';
import type { SwitchChange, SwitchProgress } from '../../../lambdas/traffic/client.ts';

/** A change of a strategy's switch that calls nothing. */
export const switchChange = (act: Act, more: Partial<SwitchChange> = {}): SwitchChange => ({
  act,
  change: { resource: { kind: 'flag', name: 'flag' }, region: 'us-west-2', before: 'absent', after: 'present' },
  apply: async () => undefined,
  ...more,
});

/** The progress of a step that has done nothing yet. */
export const FIRST_TRY: SwitchProgress = {
  attemptedActs: [],
  wasSetAtLastPoll: false,
  wereUsersRoutedEarly: false,
  recordChangeAcceptedAgo_s: undefined,
  getTimeSinceChangeFrom_s: () => undefined,
  haveUsersArrived: async () => false,
  recordRoute53Acceptance: async () => undefined,
};
