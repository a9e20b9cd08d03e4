import { renderAddFindingButton } from '../../core/report/findings/findings-message.ts';
import { renderSelfTestMessage } from '../../core/status/self-test/self-test-message.ts';
import { attachReport } from '../report/attach.ts';
import { publishFindings, recordDrillFindings } from '../report/findings/publish.ts';
import type { FeatureHooks } from '../slack/notify/publish-context.ts';

/** The hooks through which features extend the Slack messages that `notify` renders. */
export const FEATURE_MESSAGE_HOOKS: FeatureHooks = {
  renderThreadlessMessage: renderSelfTestMessage,
  renderEndBlocks: renderAddFindingButton,
  postReport: async (deps, { operation, isReportAttached }, root) => {
    if (!isReportAttached) {
      await recordDrillFindings(deps, operation);
      await attachReport(deps, operation, root);
    }
    await publishFindings(deps, operation, root);
  },
};
