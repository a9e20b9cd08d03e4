/** The parts of a valibot schema that Muster reads to explain a mistake. */
export interface Schema {
  readonly type: string;
  readonly pipe?: readonly object[];
  readonly wrapped?: Schema;
  readonly item?: Schema;
  readonly value?: Schema;
  readonly entries?: SchemaEntries;
  readonly key?: unknown;
  readonly options?: readonly Schema[];
  readonly literal?: unknown;
  readonly default?: unknown;
}
export type SchemaEntries = Readonly<Record<string, Schema>>;

export const isRequired = ({ type }: Schema): boolean => !['optional', 'exact_optional', 'nullish'].includes(type);
