/** The parts of a valibot schema that Muster reads to explain a mistake. */
export interface InspectableSchema {
  readonly type: string;
  readonly pipe?: readonly object[];
  readonly wrapped?: InspectableSchema;
  readonly item?: InspectableSchema;
  readonly value?: InspectableSchema;
  readonly entries?: SchemaEntries;
  readonly key?: unknown;
  readonly options?: readonly InspectableSchema[];
  readonly literal?: unknown;
  readonly default?: unknown;
}
export type SchemaEntries = Readonly<Record<string, InspectableSchema>>;

export const isRequiredSchema = ({ type }: InspectableSchema): boolean =>
  !['optional', 'exact_optional', 'nullish'].includes(type);
