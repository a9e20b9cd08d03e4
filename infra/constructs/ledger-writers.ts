import { Annotations, CfnResource, Stack } from 'aws-cdk-lib';
import type { IConstruct } from 'constructs';
import { withInstalledManual } from '../../core/base/manual-path.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { denyChanges, denyForeignAppends, getAppenderPattern } from '../grants/ledger-policy.ts';
import { bindToStack } from './bind.ts';
import { MusterFunction } from './muster-function.ts';

/** The parts of a synthesized template that decide who may append. */
export interface FinalTemplate {
  readonly Transform?: unknown;
  readonly Resources: Readonly<Record<string, { readonly Properties?: FinalProperties } | undefined>>;
}
interface FinalProperties {
  readonly Role?: { readonly 'Fn::GetAtt'?: readonly string[] };
  readonly RoleName?: unknown;
  readonly ResourcePolicy?: { readonly PolicyDocument?: { readonly Statement?: unknown } };
}

/** Stands for a text that only CloudFormation knows. No role's name contains it, so only a wildcard matches it. */
const UNKNOWN = '<unknown>';

/**
 * Adds the Deny of foreign appends to the table's policy in `template`, unless it might lock out one of Muster's
 * functions. A team's CDK app can rename or replace roles with aspects of any priority, overrides and
 * `Role.customizeRoles`, so only the final template shows their names.
 */
export function restrictLedgerWriters(template: FinalTemplate, table: IConstruct, deployment: DeploymentTarget): void {
  const leaveOut = (reason: string): void =>
    // Not a warning, which would fail `cdk deploy --strict` for an app that works.
    Annotations.of(table).addInfoV2(
      'muster:ledgerWriters',
      withInstalledManual(
        `The ledger's table does not refuse items from other roles than Muster's, because ${reason}. See docs/reference/security.md#write-access-to-the-ledger.`,
      ),
    );

  const statements = findProperties(template, table)?.ResourcePolicy?.PolicyDocument?.Statement;
  const { Sid } = denyChanges(deployment);
  const appendOnly = Array.isArray(statements) ? statements.find((statement) => statement.Sid === Sid) : undefined;
  const reason = findLockOutRisk(template, Stack.of(table), deployment);
  if (!Array.isArray(statements) || appendOnly === undefined) leaveOut("this app replaces the table's policy");
  else if (reason !== undefined) leaveOut(reason);
  else {
    const deny = Stack.of(table).resolve(bindToStack(denyForeignAppends(deployment)));
    // An app that renames the table has also changed the ARN in its policy.
    statements.push({ ...deny, Resource: appendOnly.Resource });
  }
}

/** Returns why the Deny might refuse one of Muster's own events, or undefined if it cannot. */
function findLockOutRisk(template: FinalTemplate, stack: Stack, deployment: DeploymentTarget): string | undefined {
  const macro = [template.Transform ?? []].flat().find((name) => !String(name).startsWith('AWS::'));
  if (macro !== undefined) return `the macro ${macro} may rename them after the synthesis`;

  const pattern = getAppenderPattern(deployment);
  const expression = new RegExp(`^${pattern.replaceAll('*', '.*')}$`);
  for (const construct of stack.node.findAll()) {
    if (!(construct instanceof MusterFunction && construct.appendsToLedger)) continue;
    const roleName = findRoleName(template, construct.lambda, deployment.region);
    if (!expression.test(roleName))
      return `that would stop Muster: this app gives ${construct.node.path} the role ${roleName}. To protect the table, keep the roles' names within ${pattern}, with any path`;
  }
  return undefined;
}

/** Returns the name of a function's role. Lambda accepts only roles of its own account, so the rest of the ARN matches. */
function findRoleName(template: FinalTemplate, lambda: IConstruct, region: string): string {
  const role = findProperties(template, lambda)?.Role;
  const [roleId] = role?.['Fn::GetAtt'] ?? [];
  const nameOrArn = roleId === undefined ? role : template.Resources[roleId]?.Properties?.RoleName;
  return flattenText(nameOrArn, region)
    .replace(/\{\{resolve:.*?\}\}/g, UNKNOWN)
    .replace(/^.*\//, '');
}

function findProperties(template: FinalTemplate, construct: IConstruct): FinalProperties | undefined {
  const resource = construct.node.defaultChild;
  if (!CfnResource.isCfnResource(resource)) return undefined;
  return template.Resources[resource.stack.resolve(resource.logicalId)]?.Properties;
}

/** Returns the text of a template's value, with `UNKNOWN` for each part that is decided during the deployment. */
function flattenText(value: unknown, region: string): string {
  if (typeof value === 'string') return value;
  const { Ref, 'Fn::Join': join, 'Fn::Sub': sub } = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (Ref === 'AWS::Region') return region;
  if (Array.isArray(join) && Array.isArray(join[1]))
    return join[1].map((part) => flattenText(part, region)).join(join[0]);

  const [text, variables] = Array.isArray(sub) ? sub : [sub];
  if (typeof text !== 'string') return UNKNOWN;
  return text.replace(/\$\{(.*?)\}/g, (_, name: string) => flattenText(variables?.[name] ?? { Ref: name }, region));
}
