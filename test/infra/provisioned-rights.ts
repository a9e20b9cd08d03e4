import { arn, ask, type Rights, text } from './asked.ts';

/** A call that names an alias or a version is judged by the qualified ARN. */
const onAlias =
  (action: string): Rights =>
  (input, { region }) => [
    ask(action, arn('lambda', region, `function:${text(input['FunctionName'])}:${text(input['Qualifier'])}`)),
  ];

export const PROVISIONED_RIGHTS: Readonly<Record<string, Rights>> = {
  'lambda:ListTags': (input) => [ask('lambda:ListTags', text(input['Resource']))],
  'lambda:TagResource': (input) => [
    ask('lambda:TagResource', text(input['Resource']), { 'aws:TagKeys': Object.keys(input['Tags'] as object) }),
  ],
  'lambda:UntagResource': (input) => [
    ask('lambda:UntagResource', text(input['Resource']), { 'aws:TagKeys': input['TagKeys'] as string[] }),
  ],
  'lambda:PutProvisionedConcurrencyConfig': onAlias('lambda:PutProvisionedConcurrencyConfig'),
  'lambda:DeleteProvisionedConcurrencyConfig': onAlias('lambda:DeleteProvisionedConcurrencyConfig'),
};
