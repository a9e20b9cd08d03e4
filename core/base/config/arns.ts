import { type Arn, type AwsNameKind, isStandbyOnly, normalizeAwsName, parseArnOfKind } from './aws-names.ts';
import { isRegion } from './regions.ts';
import { getValueAt, isMapping, type Mapping, type Path } from './values-at.ts';

export interface ResolvedName {
  readonly value: string;
  /** What to correct if the value names something other than the key means. */
  readonly fix: string | undefined;
}

/** Returns the name for a key, even if people pasted the ARN. `root` is everything that they typed. */
export function resolveName(kind: AwsNameKind, input: string, path: Path, root: Mapping): ResolvedName {
  const arn = parseArnOfKind(kind, input);
  const value = normalizeAwsName(kind, arn?.name ?? input);
  // The principals of people may come from any account.
  if (arn === undefined || path[0] !== 'applications') return { value, fix: undefined };
  const parent = getMappingAt(root, path.slice(0, -1));
  const app = getMappingAt(root, path.slice(0, 2));
  const regions = listAllowedRegions(kind, path.slice(2), parent, app).filter((region) =>
    isRegion(region, root['newRegions']),
  );
  const fix = findLocationMismatch(arn, regions, getConfiguredAccount(app, root)) ?? findParentMismatch(arn, parent);
  return { value, fix };
}

function getMappingAt(root: Mapping, path: Path): Mapping {
  const found = getValueAt(root, path);
  return isMapping(found) ? found : {};
}

function listAllowedRegions(kind: AwsNameKind, path: Path, parent: Mapping, app: Mapping): readonly unknown[] {
  const side = path.find((key) => key === 'home' || key === 'standby');
  if (side !== undefined) return [app[String(side)]];
  if (parent['region'] !== undefined) return [parent['region']];
  return isStandbyOnly(kind) ? [app['standby']] : [app['home'], app['standby']];
}

function getConfiguredAccount({ account }: Mapping, root: Mapping): unknown {
  return isMapping(account) ? account['id'] : root['account'];
}

function findLocationMismatch(
  { region, account }: Arn,
  regions: readonly unknown[],
  ownAccount: unknown,
): string | undefined {
  if (region !== '' && regions.length > 0 && !regions.includes(region)) {
    return `this ARN is of ${region}: name one in ${regions.join(' or ')}`;
  }
  if (account === '' || typeof ownAccount !== 'string' || account === ownAccount) return undefined;
  return `this ARN is of account ${account}: name one in ${ownAccount}`;
}

/** The ARN of an ECS service also names its cluster, and that of a rule its event bus. */
function findParentMismatch({ parent: within }: Arn, parent: Mapping): string | undefined {
  if (within === undefined) return undefined;
  const input = String(parent[within.key] ?? 'default');
  if (input === within.name || input.endsWith(`/${within.name}`)) return undefined;
  return `this ARN is of the ${within.key} '${within.name}', not '${input.split('/').at(-1)}': correct one of them`;
}
