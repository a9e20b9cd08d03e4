import {
  type AwsNameKind,
  isStandbyOnlyNameKind,
  normalizeAwsName,
  type ParsedArn,
  parseArnOfKind,
} from './aws-names.ts';
import { getValueAt, isMapping, type KeyPath, type Mapping } from './key-paths.ts';
import { isRegion } from './regions.ts';

export interface ResolvedAwsName {
  readonly value: string;
  /** The correction to show if the ARN has the wrong region, account or parent resource. */
  readonly fix: string | undefined;
}

/** Resolves a configured name or pasted ARN to the resource name. `rawConfig` is the whole unvalidated file. */
export function resolveAwsName(kind: AwsNameKind, input: string, path: KeyPath, rawConfig: Mapping): ResolvedAwsName {
  const arn = parseArnOfKind(kind, input);
  const value = normalizeAwsName(kind, arn?.name ?? input);
  // Only ARNs under `applications` are checked, because people's principals may be in any account.
  if (arn === undefined || path[0] !== 'applications') return { value, fix: undefined };
  const parent = getMappingAt(rawConfig, path.slice(0, -1));
  const app = getMappingAt(rawConfig, path.slice(0, 2));
  const regions = listAllowedRegions(kind, path.slice(2), parent, app).filter((region) =>
    isRegion(region, rawConfig['newRegions']),
  );
  const fix =
    findLocationMismatch(arn, regions, getConfiguredAccount(app, rawConfig)) ?? findParentMismatch(arn, parent);
  return { value, fix };
}

function getMappingAt(rawConfig: Mapping, path: KeyPath): Mapping {
  const value = getValueAt(rawConfig, path);
  return isMapping(value) ? value : {};
}

function listAllowedRegions(kind: AwsNameKind, pathInApp: KeyPath, parent: Mapping, app: Mapping): readonly unknown[] {
  const side = pathInApp.find((key) => key === 'home' || key === 'standby');
  if (side !== undefined) return [app[String(side)]];
  if (parent['region'] !== undefined) return [parent['region']];
  return isStandbyOnlyNameKind(kind) ? [app['standby']] : [app['home'], app['standby']];
}

function getConfiguredAccount({ account }: Mapping, rawConfig: Mapping): unknown {
  return isMapping(account) ? account['id'] : rawConfig['account'];
}

function findLocationMismatch(
  { region, account }: ParsedArn,
  regions: readonly unknown[],
  configuredAccount: unknown,
): string | undefined {
  if (region !== '' && regions.length > 0 && !regions.includes(region)) {
    return `this ARN is of ${region}: name one in ${regions.join(' or ')}`;
  }
  if (account === '' || typeof configuredAccount !== 'string' || account === configuredAccount) return undefined;
  return `this ARN is of account ${account}: name one in ${configuredAccount}`;
}

/**
 * Returns a correction if the parent in an ARN differs from the configured parent. The parent is, for example, the
 * cluster of an ECS service or the event bus of a rule.
 */
function findParentMismatch({ parent: arnParent }: ParsedArn, parent: Mapping): string | undefined {
  if (arnParent === undefined) return undefined;
  const configuredParent = String(parent[arnParent.key] ?? 'default');
  if (configuredParent === arnParent.name || configuredParent.endsWith(`/${arnParent.name}`)) return undefined;
  return `this ARN is of the ${arnParent.key} '${arnParent.name}', not '${configuredParent.split('/').at(-1)}': correct one of them`;
}
