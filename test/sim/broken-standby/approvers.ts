import type { ApprovalConfig, Config } from '../../../core/base/config/schema.ts';
import { type AccountSetup, type Break, withShopChange } from './account.ts';

const deactivate = (...ids: string[]): AccountSetup => ({
  slack: { users: Object.fromEntries(ids.map((id) => [id, { deleted: true }])) },
});
const withGroup = (config: Config): Config => ({ ...config, slack: { ...config.slack, approverGroup: 'S0DR' } });
const withRule =
  (rule: Partial<ApprovalConfig>) =>
  (config: Config): Config => ({
    ...config,
    approvals: { ...config.approvals, promote: { ...config.approvals.promote, ...rule } },
  });
const ONLY_ANA_AND_BO = withShopChange(() => ({ approvers: ['ana', 'bo'] }));
const TOO_FEW = 'fail: too few approvers can still vote';

/** An approver cannot vote in Slack, but people can still promote. */
export const TOLERATED_DEPARTURES: readonly Break[] = [
  ['approvers', "warn: Bo Larsen's account U0BO is deactivated", deactivate('U0BO')],
  ['approvers', 'warn: U0ANA is deactivated', deactivate('U0ANA', 'U0BO')],
  ['approvers', 'warn: U0CHEN is a guest', { slack: { users: { U0CHEN: { is_restricted: true } } } }],
  // Bo can still vote from the command line.
  ['approvers', 'warn: U0BO is not known to Slack', { slack: { users: { U0BO: null, U0CHEN: null } } }],
  ['approvers', 'warn: Chen Wei is not in the group', { config: withGroup, slack: { members: ['U0ANA', 'U0BO'] } }],
  ['approvers', 'warn: no_such_subteam', { config: withGroup }],
  [
    'approvers',
    'warn: another person must request it',
    { ...deactivate('U0BO'), config: withRule({ requesterCounts: false }) },
  ],
  [
    'approvers',
    'warn: waits 10 minutes',
    { ...deactivate('U0BO', 'U0CHEN'), config: withRule({ alone_after_minutes: 10 }) },
  ],
];

export const DEPARTURES: readonly Break[] = [
  ...TOLERATED_DEPARTURES,
  ['approvers', TOO_FEW, deactivate('U0BO', 'U0CHEN')],
  ['approvers', TOO_FEW, { ...deactivate('U0BO'), config: ONLY_ANA_AND_BO }],
  ['approvers', TOO_FEW, { config: withGroup, slack: { members: ['U0ANA', 'U0ANA2'] } }],
];

export const SOUND_APPROVERS: readonly ['approvers', string, AccountSetup][] = [
  ['approvers', 'a deactivated person who is no approver', deactivate('U0DEE')],
  ['approvers', 'a deactivated approver of other applications', { ...deactivate('U0CHEN'), config: ONLY_ANA_AND_BO }],
  [
    'approvers',
    'a group with one account of each approver',
    { config: withGroup, slack: { members: ['U0ANA2', 'U0BO', 'U0CHEN'] } },
  ],
];
