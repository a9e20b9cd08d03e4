import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { fillPlaceholders } from '../core/base/placeholders.ts';
import { MAIN_FUNCTIONS } from '../core/flows/functions.ts';
import { loadConfigFile } from '../infra/config-file.ts';
import { createDeploymentTarget } from '../infra/deployment-target.ts';
import type { Grant } from '../infra/grants/grant.ts';
import { ARN_STAND_INS } from '../infra/grants/muster-resources.ts';
import { getFunctionGrants } from '../infra/grants.ts';

const file = (path: string): string => fileURLToPath(new URL(`../${path}`, import.meta.url));
const RIGHTS_PAGE = file('docs/reference/rights.md');

/** An ARN from the example `muster.yaml` gets the account's placeholder too. */
const plain = (text: string): string =>
  fillPlaceholders(text, { partition: 'aws' }).replaceAll(':111122223333:', ':<account>:');

/** The page gives this reason for `*` once, in its introduction. */
const NO_RESOURCE_LEVEL_PATTERN = /^[\w ]+ no resource-level permissions?$/;

function line({ sid, actions, resources, conditions, wildcardReason }: Grant): string {
  const when = conditions === undefined ? '' : `; when ${JSON.stringify(conditions)}`;
  const isUsualReason = resources.join() === '*' && NO_RESOURCE_LEVEL_PATTERN.test(wildcardReason ?? '');
  const why = wildcardReason === undefined || isUsualReason ? '' : `; ${wildcardReason}`;
  return plain(`- \`${sid}\` ${actions.join(', ')} on ${resources.join(', ')}${when}${why}`);
}

/** A statement that so many functions have is described once, above them. */
const SHARED_BY = 2;

interface Section {
  readonly name: string;
  /** `<itself>` is the name of the function. */
  readonly lines: readonly string[];
}

/** Returns the lines that many functions have, in the order of the first one. Of each statement's forms, the commonest. */
function sharedIn(sections: readonly Section[]): readonly string[] {
  const counts = new Map<string, number>();
  for (const each of sections.flatMap(({ lines }) => lines)) counts.set(each, (counts.get(each) ?? 0) + 1);
  const commonest = new Map<string, string>();
  for (const [each, count] of counts) {
    const before = commonest.get(sidIn(each));
    if (count >= SHARED_BY && count > (counts.get(before ?? '') ?? 0)) commonest.set(sidIn(each), each);
  }
  return [...commonest.values()];
}

/** `LedgerRead`, in its back quotes. */
const sidIn = (text: string): string => /`\w+`/.exec(text)?.[0] ?? '';

/** Replaces the reason for a wildcard by a reference, if an earlier statement of the function has given it. */
function referToEarlierReason(text: string, index: number, lines: readonly string[]): string {
  const reason = /; [^{};]+$/.exec(text)?.[0];
  const earlier = reason && lines.slice(0, index).find((other) => other.endsWith(reason));
  return earlier ? text.replace(reason, `; see ${sidIn(earlier)}`) : text;
}

/** Returns the rights of each function for the example `muster.yaml`, as one page that a review can read. */
export function rightsPage(): string {
  const deployment = createDeploymentTarget(loadConfigFile(file('muster.yaml')));
  const sections = MAIN_FUNCTIONS.map((spec): Section => {
    const name = `muster-${spec.name}`;
    return {
      name,
      lines: getFunctionGrants(spec, deployment, ARN_STAND_INS).map((grant) =>
        line(grant).replaceAll(`/${name}:`, '/<itself>:'),
      ),
    };
  });
  const shared = sharedIn(sections);
  const steps = sections.filter(({ name }) => name.startsWith('muster-step-'));
  const ofEveryStep = shared.filter((each) => steps.every(({ lines }) => lines.includes(each)));
  const text = (section: Section): string => {
    const { name } = section;
    const lines = section.lines.filter((each) => !(steps.includes(section) && ofEveryStep.includes(each)));
    const common = [...new Set(lines.filter((each) => shared.includes(each)).map(sidIn))];
    const own = lines.filter((each) => !shared.includes(each));
    return [
      `## ${name}`,
      '',
      ...(common.length === 0 ? [] : [`- [Shared](#shared-statements): ${common.join(', ')}`]),
      ...own.map(referToEarlierReason),
    ].join('\n');
  };
  return [
    '# Rights',
    '',
    'For a review, begin with [the rights that change an application](security.md#rights-that-change-an-application).',
    '',
    'What the functions of the stack `Muster` may do, with the example `muster.yaml`. Each function has',
    'its own role. Statements whose names begin with `See`, `Look` or `List` only read. Where `*` has no reason beside it, the actions have no',
    'resource-level permissions. `npm run rights` writes this page from `infra/grants.ts`.',
    '',
    'Not listed are the optional `webhook`, Cloudflare’s two functions, and `flag-endpoint` and `await-check` of the stack `Stop`. Their rights are in',
    '`infra/grants.ts`.',
    '',
    'With `traffic.entrances`, `scale-out`, `set-switches` and `restart-tasks` may describe load balancers and target groups',
    '(`SeeEntranceServices`). Whoever reads a zone may assume its `zoneRole` (`SeeZonesByRole`), and whoever changes it the role that writes (`ChangeZonesByRole`).',
    'Where tasks restart (`restartTasks`), `restart-tasks` may redeploy services, stop their tasks and read target health (`SeeReplacements`).',
    '',
    'With `kind: eks`, a function may invoke `muster-eks-observe-<cluster>` where it would read ECS, and `muster-eks-set-<cluster>` where',
    'it would scale. Their role `muster-eks-<region>` has `eks:DescribeCluster` on the named clusters, its logs, and with `vpc` the rights',
    'for network interfaces (`infra/grants/eks.ts`). [Security](security.md#eks) has its rights in a cluster.',
    '',
    '## Shared statements',
    '',
    `Every \`muster-step-*\` has ${ofEveryStep.map(sidIn).join(', ')}, which its section does not repeat.`,
    '',
    ...shared,
    '',
    sections.map(text).join('\n\n'),
    '',
  ].join('\n');
}

if (import.meta.main) {
  writeFileSync(RIGHTS_PAGE, rightsPage());
  console.log('docs/reference/rights.md');
}
