import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { ReadAction } from '../../core/checks/actions.ts';
import { toCliCommand } from '../../lambdas/checks/cached-reader.ts';
import { SDK_CALLS } from '../../lambdas/checks/sdk-reader.ts';
import { TOOLS } from '../../scripts/tools.ts';

/** `.ci/tools` installs botocore with moto. */
const python = [TOOLS.python, 'python3'].find((one) => spawnSync(one, ['-c', 'import botocore']).status === 0);

const LIST_OPERATIONS = `
import botocore.session, sys
session = botocore.session.get_session()
for service in set(sys.argv[1:]) & set(session.get_available_services()):
    for name in session.get_service_model(service).operation_names:
        print('aws', 's3api' if service == 's3' else service, botocore.xform_name(name, '-'))
`;

/** Commands of the command line itself, which have no model. */
const OWN_COMMANDS =
  /^aws (configure |sso login$|eks (get-token|update-kubeconfig)$|logs tail$|s3 (cp|ls|rm|sync)$|\S+ wait$)/;

/** Operations that are newer than botocore 1.43. The SDK's models have them, and the compiler checks this list. */
const NEWER_COMMANDS: Readonly<Record<string, keyof typeof import('@aws-sdk/client-route-53')>> = {
  'aws route53 delete-resource-record-set-protections': 'DeleteResourceRecordSetProtectionsCommand',
  'aws route53 list-resource-record-set-protections': 'ListResourceRecordSetProtectionsCommand',
};

/** The commands whose operation the source puts together. */
const COMPOSED: Readonly<Record<string, readonly string[]>> = {
  'aws events $': ['enable-rule', 'disable-rule'],
  'aws rds $': ['start', 'stop'].flatMap((verb) => [`${verb}-db-instance`, `${verb}-db-cluster`]),
  'aws rds start-db-$': ['start-db-instance', 'start-db-cluster'],
  'aws rds modify-db-$': ['modify-db-instance', 'modify-db-cluster'],
};

const listSourceCommands = (): readonly string[] =>
  globSync('{cli,client,core,infra,lambdas}/**/*.ts')
    .flatMap(
      (file) =>
        readFileSync(file, 'utf8').match(
          /(?<![\w./-])aws [a-z][a-z0-9-]+ (?:[a-z0-9-]*\$|[a-z][a-z0-9-]*[a-z0-9](?![\w-]))/g,
        ) ?? [],
    )
    .flatMap((command) => COMPOSED[command]?.map((operation) => command.replace(/\S+$/, operation)) ?? command);

function listUnknown(commands: readonly string[]): readonly string[] {
  const services = commands.map((command) => command.split(' ')[1]?.replace('s3api', 's3') ?? '');
  const { stdout } = spawnSync(python ?? '', ['-c', LIST_OPERATIONS, ...new Set(services)], { encoding: 'utf8' });
  const known = new Set([...stdout.split('\n'), ...Object.keys(NEWER_COMMANDS)]);
  return [...new Set(commands)].filter((command) => !known.has(command) && !OWN_COMMANDS.test(command));
}

test.runIf(python)('each printed `aws` command is a service and an operation in botocore’s models', () => {
  const written = listSourceCommands();
  const ofReads = (Object.keys(SDK_CALLS) as ReadAction[]).map(toCliCommand);
  const wrong = ['aws states describe-state-machine', 'aws s3 get-bucket-versioning', 'aws s3api list-bucket'];

  expect(new Set(written).size).toBeGreaterThan(80);
  expect(listUnknown([...written, ...ofReads, ...wrong])).toEqual(wrong);
});
