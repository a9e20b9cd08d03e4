import { NormalizedSchema } from '@smithy/core/schema';
import type { Plugin } from 'esbuild';
import { AWS_MODULE } from './module.ts';

/**
 * For esbuild: the clients and commands of every AWS SDK package are replaced by client.ts, which calls the simulated
 * world without HTTP. All else of the packages stays as it is: paginators, waiters, exception classes, enums.
 */
export const directAws: Plugin = {
  name: 'direct-aws',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: new RegExp(`^${AWS_MODULE}$`) }, () => ({ path: AWS_MODULE, external: true }));
    onLoad({ filter: CLIENT }, ({ path }) => {
      const [, service = '', name = ''] = CLIENT.exec(path) ?? [];
      return standIn(`
        import { DirectClient } from './client.ts';
        export { DirectClient as __Client } from './client.ts';
        export class ${name} extends DirectClient { static service = '${packageId(service)}'; static clientName = '${name}'; }
      `);
    });
    onLoad({ filter: COMMAND }, async ({ path }) => {
      const [, service = '', operation = ''] = COMMAND.exec(path) ?? [];
      const { tokens, bodyless } = await traitsOf(packageId(service), operation);
      return standIn(`
        import { DirectCommand } from './client.ts';
        export class ${operation}Command extends DirectCommand {
          static operation = '${operation}';
          static tokens = ${JSON.stringify(tokens)};
          static bodyless = ${bodyless};
        }
      `);
    });
  },
};

/** `client-rds` or, which the SDK's provider of temporary credentials calls, `nested-clients/dist-es/submodules/sts`. */
const PACKAGE = String.raw`[\\/]@aws-sdk[\\/](client-[\w-]+[\\/]dist-\w+|nested-clients[\\/]dist-\w+[\\/]submodules[\\/]sts)`;
const CLIENT = new RegExp(`${PACKAGE}[\\\\/](\\w+Client)\\.js$`);
const COMMAND = new RegExp(`${PACKAGE}[\\\\/]commands[\\\\/](\\w+)Command\\.js$`);

const packageId = (folder: string): string =>
  /^client-([\w-]+?)[\\/]/.exec(folder)?.[1] ?? folder.replace(/.*[\\/]/, '');

const standIn = (contents: string) => ({ contents, loader: 'js' as const, resolveDir: import.meta.dirname });

interface Traits {
  /** Members of the input with the trait `idempotencyToken` (smithy.io/2.0/spec/behavior-traits.html). */
  readonly tokens: readonly string[];
  readonly bodyless: boolean;
}

async function traitsOf(service: string, operation: string): Promise<Traits> {
  const schemas = (await import(`@aws-sdk/client-${service}`)) as Readonly<Record<string, unknown>>;
  const [, , , traits, inputSchema] = schemas[`${operation}$`] as readonly unknown[];
  const input = NormalizedSchema.of(inputSchema as Parameters<typeof NormalizedSchema.of>[0]);
  const members = input.isStructSchema() ? Array.from(input.structIterator()) : [];
  const tokens = members.flatMap(([name, member]) => (member.getMergedTraits().idempotencyToken === 1 ? [name] : []));
  const { http } = (typeof traits === 'object' ? traits : {}) as { readonly http?: readonly [string] };
  return { tokens, bodyless: http !== undefined && ['GET', 'HEAD', 'DELETE'].includes(http[0]) };
}
