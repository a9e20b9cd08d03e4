import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { fillPlaceholders } from '../core/base/placeholders.ts';
import { isStepId } from '../core/engine/steps.ts';
import { MAIN_FUNCTIONS } from '../core/operations/functions.ts';
import { getStepDefinition } from '../core/operations/registry.ts';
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

function line({ sid, actions, resources, conditions, wildcardReason }: Grant): string {
  const when = conditions === undefined ? '' : `; when ${JSON.stringify(conditions)}`;
  const why = wildcardReason === undefined ? '' : `; ${wildcardReason}`;
  return plain(`- \`${sid}\` ${actions.join(', ')} on ${resources.join(', ')}${when}${why}`);
}

/** A statement that so many functions have is described once, above them. */
const SHARED_BY = 5;

interface Section {
  readonly name: string;
  readonly rights: string | undefined;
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

/** Returns the rights of each function for the example `muster.yaml`, as one page that a review can read. */
export function rightsPage(): string {
  const deployment = createDeploymentTarget(loadConfigFile(file('muster.yaml')), 'muster');
  const sections = MAIN_FUNCTIONS.map((spec): Section => {
    const name = `muster-${spec.name}`;
    const id = spec.name.replace(/^step-/, '');
    const isStep = spec.name.startsWith('step-') && isStepId(id);
    return {
      name,
      rights: isStep ? getStepDefinition(id).permissions.join(', ') || 'none' : undefined,
      lines: getFunctionGrants(spec, deployment, ARN_STAND_INS).map((grant) =>
        line(grant).replaceAll(`/${name}:`, '/<itself>:'),
      ),
    };
  });
  const shared = sharedIn(sections);
  const text = ({ name, rights, lines }: Section): string => {
    const common = [...new Set(lines.filter((each) => shared.includes(each)).map(sidIn))];
    const own = lines.filter((each) => !shared.includes(each));
    return [
      `## ${name}`,
      '',
      ...(rights === undefined ? [] : [`Rights that its definition names: ${rights}.`, '']),
      ...(common.length === 0 ? [] : [`- [Shared](#shared-statements): ${common.join(', ')}`]),
      ...own,
    ].join('\n');
  };
  return [
    '# Rights',
    '',
    'For a review, begin with [the rights that change an application](security.md#rights-that-change-an-application).',
    '',
    'What the functions of the stack `Muster` may do, with the example `muster.yaml`. Each function has',
    'its own role. Statements whose names begin with `See`, `Look` or `List` only read. Tests compare the roles with the calls of',
    'simulated operations. To change a right, edit `infra/grants.ts` or the definition of the',
    'step (`core/steps/<id>/definition.ts`), then run `npm run rights`, which writes this page.',
    '',
    'Not listed are the optional `webhook`, and `flag-endpoint` and `await-check` of the stack `Stop`. Their rights are in',
    '`infra/grants.ts`.',
    '',
    'With `kind: eks`, a function may invoke `muster-eks-observe-<cluster>` where it would read ECS, and `muster-eks-set-<cluster>` where',
    'it would scale. Their role `muster-eks-<region>` has `eks:DescribeCluster` on the named clusters, its logs, and with `vpc` the rights',
    'for network interfaces (`infra/grants/eks.ts`). [Security](security.md#eks) has its rights in a cluster.',
    '',
    '## Shared statements',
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
