import { NAME_PREFIX } from '../base/names.ts';

export const isTeamWorkflow = ({ name = '' }: { readonly name?: string | undefined }): boolean =>
  !name.startsWith(`${NAME_PREFIX}-`);

/** Returns whether the definition of a state machine names a function, alone or in an ARN. */
export const callsFunction = (definition: string, name: string): boolean =>
  new RegExp(`(:function:|"FunctionName"\\s*:\\s*")${name}[":]`).test(definition);

/** Returns whether a state machine itself changes a DynamoDB table, without a function. */
export const writesTable = (definition: string, name: string): boolean =>
  /:dynamodb:(put|update|delete|batchWrite|transactWrite)Item/.test(definition) &&
  [`"${name}"`, `:table/${name}"`].some((text) => definition.includes(text));
