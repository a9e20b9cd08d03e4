import type { Tag, VpcSecurityGroupMembership } from '@aws-sdk/client-rds';

export type WithUndefinedValues<T> = { readonly [K in keyof T]: T[K] | undefined };

export const listSecurityGroupIds = (groups: readonly VpcSecurityGroupMembership[] | undefined): string[] =>
  (groups ?? []).flatMap(({ VpcSecurityGroupId }) => VpcSecurityGroupId ?? []);

/** Leaves out tags that begin with `aws:`, which only AWS can set. */
export const withoutAwsTags = (tags: readonly Tag[] | undefined): Tag[] =>
  (tags ?? []).filter(({ Key }) => Key !== undefined && !Key.startsWith('aws:'));

/** Leaves out what AWS did not describe. Also leaves out empty lists, because RDS would apply them. */
export const withoutEmptyValues = (input: object): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.entries(input).filter(([, value]) => value !== undefined && !(Array.isArray(value) && value.length === 0)),
  );
