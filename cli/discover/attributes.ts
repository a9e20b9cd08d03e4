import { asString } from '../../core/base/json.ts';

/** The attributes of a resource in Terraform state. Their types are not guaranteed, so the helpers below check them. */
export type TerraformAttributes = Readonly<Record<string, unknown>>;

export const getResourceArn = (attributes: TerraformAttributes): string =>
  asString(attributes['arn']) || (asString(attributes['id']).startsWith('arn:') ? asString(attributes['id']) : '');

/** Older providers store numbers as text. */
export const asNumber = (value: unknown): number => (typeof value === 'number' ? value : Number(asString(value)) || 0);
const asArray = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
export const asStrings = (value: unknown): readonly string[] =>
  asArray(value).filter((each) => typeof each === 'string');
export const asBlocks = (value: unknown): readonly TerraformAttributes[] =>
  asArray(value).filter((each): each is TerraformAttributes => typeof each === 'object' && each !== null);
export const getLastArnSegment = (arn: string): string => arn.slice(arn.lastIndexOf('/') + 1);
export const dedupeNonEmpty = (names: readonly string[]): readonly string[] => [
  ...new Set(names.filter((name) => name !== '')),
];

export type ListAttributesOfType = (type: string) => readonly TerraformAttributes[];

/** `...:listener/app/shop/<balancer>/<listener>` -> `...:loadbalancer/app/shop/<balancer>` */
export const getBalancerArn = (listenerArn: string): string =>
  listenerArn.replace(':listener/', ':loadbalancer/').replace(/\/[^/]+$/, '');
