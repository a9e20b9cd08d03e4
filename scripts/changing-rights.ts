import type { Config } from '../core/base/config/schema.ts';
import { groupBy } from '../core/base/group-by.ts';
import type { Mode } from '../core/base/mode.ts';
import { MAIN_FUNCTIONS } from '../core/flows/functions.ts';
import { createDeploymentTarget } from '../infra/deployment-target.ts';
import { listChangingActions, unique } from '../infra/grants/grant.ts';
import { getApplicationGrants } from '../infra/grants.ts';
import { buildEveryKind } from './every-kind.ts';
import { replaceSection } from './markdown.ts';

interface Change {
  readonly role: string;
  readonly action: string;
}

const listChanges = (config: Config): readonly Change[] =>
  MAIN_FUNCTIONS.flatMap(({ name: role }) =>
    getApplicationGrants(role, createDeploymentTarget(config))
      .flatMap(listChangingActions)
      .map((action) => ({ role, action })),
  );

const formatNames = (names: readonly string[]): string =>
  unique(names)
    .map((name) => `\`${name}\``)
    .join(', ') || 'none';

/** Returns the security page with its table of the rights that change an application, by mode. */
export function renderSecurityPage(page: string): string {
  const modes: readonly Mode[] = ['drill', 'move'];
  const changesByMode = modes.map((mode) => listChanges(buildEveryKind(() => ({ mode }))));
  const observeActions = listChanges(buildEveryKind(() => ({ mode: 'observe' }))).map(({ action }) => action);
  const allChanges = changesByMode.flat();
  const withoutDeletion = listChanges(buildEveryKind(() => ({ mayDelete: false })));
  const deletions = allChanges.filter(
    ({ role, action }) => !withoutDeletion.some((kept) => kept.role === role && kept.action === action),
  );
  const formatRoles = (action: string): string =>
    changesByMode
      .map((changes) => formatNames(changes.flatMap((one) => (one.action === action ? one.role : []))))
      .join(' | ');
  const rows = groupBy(
    unique(allChanges.map(({ action }) => action)).toSorted(),
    (action) => `${action.split(':')[0]} ${formatRoles(action)}`,
  );
  const lines = [
    "The functions whose roles have each right, by the application's `mode`. The table covers every kind of database, service and",
    'traffic: a deployment gets only the rights that its `muster.yaml` needs. [Modes](#modes) says where IAM cannot tell two',
    `applications apart. **Rights of the mode \`observe\` that change an application: ${formatNames(observeActions)}.**`,
    '',
    '| right | `drill` | `move` |',
    '|---|---|---|',
    ...[...rows.values()].map((actions) => `| ${formatNames(actions)} | ${formatRoles(actions[0] ?? '')} |`),
    '',
    "- With `drill`, these rights reach only the standby's capacity, the name in `drill.record`, and your smoke tests. The exception is `RegisterScalableTarget`, which [covers every ECS service of a region](#modes).",
    "- `lambda:InvokeFunction` stands for a driver's `set`, an own step or a smoke test. Every mode may invoke a driver's `observe`.",
    "- With `move` and `drill.isolate`, `step-isolate` may also start an experiment, in which FIS's role changes the standby's routes.",
    `- \`database.mayDelete: false\` takes these from ${formatNames(deletions.map(({ role }) => role))}: ${formatNames(deletions.map(({ action }) => action))}.`,
    '  `reconciler` may delete only the instance of `database.addInstance`.',
  ];
  return replaceSection(page, 'Rights that change an application', lines.join('\n'));
}
