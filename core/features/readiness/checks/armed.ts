import { pass, type ReadinessCheck, warn } from '../../../checks/check.ts';

/** CloudWatch shows the lag so late that the bound of the loss is three minutes and more, even if nothing is lost. */
const MIN_USEFUL_LOSS_LIMIT_S = 240;

export const armedLimitCheck: ReadinessCheck = {
  id: null,
  title: 'The limits of an armed application',
  why: 'CloudWatch shows the lag late, so the bound of the loss is about 200 s even if less than a second is lost.',
  run: async ({ appName, app: { armed } }) => {
    if (armed === undefined) return [];
    const armedText = `${appName} is armed: if home is lost, Muster promotes it by itself after a veto window of ${armed.veto_s} s`;
    const lowLimitText = `armed.maxLoss_s of ${appName} is ${armed.maxLoss_s}, so Muster may never move it by itself`;
    const fix = `set armed.maxLoss_s to ${MIN_USEFUL_LOSS_LIMIT_S} or more in muster.yaml, and deploy`;
    return [
      pass(armedText),
      ...(armed.maxLoss_s < MIN_USEFUL_LOSS_LIMIT_S ? [warn('armed-limit', lowLimitText, fix)] : []),
    ];
  },
};
