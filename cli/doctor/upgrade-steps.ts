import { getAccessStackName, listOtherAccounts } from '../../core/base/access.ts';
import { listFurtherEntrances } from '../../core/base/config/entrances.ts';
import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import { mayMove } from '../../core/base/mode.ts';
import { listTablePartners } from '../../core/config/table-partners.ts';
import { restartsTasks } from '../../core/config/task-restart.ts';
import { hasDatabase } from '../../core/data/kinds.ts';
import { hasSwitches } from '../../core/drivers/switches.ts';
import { findIdleWriteObstacle, hasIdleWriteCheck } from '../../core/plan/idle-write.ts';
import { formatNameList } from '../discover/write/yaml.ts';
import type { DoctorProblem } from './finding.ts';

/** A deployment needs this step if it is older than `version`. */
interface UpgradeStep extends DoctorProblem {
  readonly version: string;
}

const OLDER_STEPS: UpgradeStep = {
  version: '0.14.0',
  what: 'the deployed version is older than 0.14.0',
  means: 'it needs further steps, such as allowing new IAM actions, which doctor does not list',
  todo: 'read "Upgrade from an older version" in CHANGELOG.md of Muster’s package',
};

const restartsByDefault = (app: ApplicationConfig): boolean =>
  mayMove(app) && app.restartTasks === undefined && restartsTasks(app);
const enablesRules = (app: ApplicationConfig): boolean =>
  mayMove(app) && app.workers.some(({ kind }) => kind === 'eventbridge-rule');
const registersProxies = (app: ApplicationConfig): boolean => mayMove(app) && hasDatabase(app);

/** Returns the steps of CHANGELOG.md that this file needs and that no other check prints, the most important first. */
export function listUpgradeSteps(config: Config): readonly UpgradeStep[] {
  const ifAny = (
    matches: (app: ApplicationConfig, name: string) => boolean,
    build: (names: string) => DoctorProblem,
  ) => {
    const names = Object.entries(config.applications).flatMap(([name, app]) => (matches(app, name) ? name : []));
    return names.length === 0 ? [] : [build(formatNameList(names))];
  };
  // A drill starts the tasks of a cold standby, and then writes too.
  const getsRefusedWrite = (app: ApplicationConfig, name: string): boolean =>
    hasDatabase(app) &&
    hasIdleWriteCheck(app) &&
    findIdleWriteObstacle(config, name, app, 'standby', true) === undefined;

  const steps: readonly DoctorProblem[] = [
    {
      what: 'Muster’s roles need new IAM actions, and so do `setup`, `doctor` and `audit`',
      means: 'a permissions boundary or another policy that lists the former actions would deny them',
      todo: `if you have such a policy, first allow ${listNewActions(config).join('; ')}. "New IAM actions" in CHANGELOG.md says who needs which`,
    },
    ...listOtherAccounts(config).map(({ id }) => ({
      what: `Muster’s roles in account ${id} lack new rights`,
      means: 'the new checks cannot read there yet, and a move may fail',
      todo: `deploy ${getAccessStackName(id)} before Muster, with that account’s credentials`,
    })),
    ...ifAny(getsRefusedWrite, (names) => ({
      what: `the standby of ${names} now gets a test write at each drill or move, and usually once a day`,
      means: 'your alarms may count the 5xx with which a sound standby refuses it',
      todo: 'let your alarms tolerate that, and let the route answer `read-only` (docs/start/prepare.md#a-test-write)',
    })),
    ...ifAny(restartsByDefault, (names) => ({
      what: `a move of ${names} now restarts the tasks in the new region`,
      means: 'their pools cannot stay on the old writer, but a planned move takes longer',
      todo: 'if they reconnect by themselves and you want to keep them, write `restartTasks: false`',
    })),
    ...ifAny(enablesRules, (names) => ({
      what: `a planned move of ${names} now enables the new region’s rules for your own events before it stops anything`,
      means: 'an event that your code puts on both regions’ buses runs twice during the move',
      todo: 'if your code does that, make the event safe to handle twice',
    })),
    ...ifAny(
      (app) => registersProxies(app) && (app.steps !== undefined || hasSwitches(app)),
      (names) => ({
        what: `Muster now registers a replaced database of ${names} with its RDS Proxies`,
        means: 'a step or switch of your own that does the same may fail',
        todo: 'if you have one, let it accept "already registered"',
      }),
    ),
    ...ifAny(
      (app, name) => mayMove(app) && listTablePartners(config, name).length > 0,
      (names) => ({
        what: `applications that share a table now stay together: ${names}`,
        means: 'once one has moved, an abort of another loses updates, and needs a second approver',
        todo: 'tell the people on call. In a script, add `without PARTNER` to such an abort',
      }),
    ),
    {
      what: 'the scripts of the runbooks, some advice and some fields of `--json` have changed',
      means: 'your runbooks are outdated, and your notes and scripts may be too',
      todo: 'delete any command that purges a queue from your notes, and read "What you must do" in CHANGELOG.md. After the deployment, run npx --no-install muster runbook',
    },
  ];
  return [OLDER_STEPS, ...steps.map((step) => ({ ...step, version: '0.15.0' }))];
}

/** Returns the actions for this file that some role lacked in 0.14.0, or did not have so widely. */
function listNewActions(config: Config): readonly string[] {
  const apps = Object.values(config.applications);
  return [
    'lambda:GetFunction, events:ListEventBuses, events:ListRules, events:ListTargetsByRule and elasticloadbalancing:DescribeTargetGroupAttributes',
    apps.some(hasDatabase) &&
      'rds:DescribeDBProxies, rds:DescribeDBProxyTargets, rds:DescribeGlobalClusters, rds:DescribeDBClusters and rds:DescribeDBInstances',
    apps.some(registersProxies) && 'rds:RegisterDBProxyTargets',
    apps.some(restartsByDefault) &&
      'ecs:UpdateService, ecs:StopTask, ecs:DescribeServices, ecs:ListTasks, ecs:DescribeTasks and elasticloadbalancing:DescribeTargetHealth',
    apps.some((app) => restartsByDefault(app) && listFurtherEntrances(app.traffic).length > 0) &&
      'elasticloadbalancing:DescribeLoadBalancers and elasticloadbalancing:DescribeTargetGroups',
    apps.some(enablesRules) && 'events:EnableRule, events:DescribeRule and events:ListRuleNamesByTarget',
  ].filter((actions) => typeof actions === 'string');
}
