import { globSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, sep } from 'node:path';
import type { Plugin } from 'esbuild';
import { ROOT } from './unless-unchanged.ts';

export const SDK_MODEL_NAMESPACE = 'sdk-model';

/** The SDK marks the schema of an operation with 9, and that of an error with -3. They refer to all others. */
const ROOT_SCHEMA_PATTERN = /(?<=^export (?:var|const) )\w+\$(?= = \[\s*(?:9|-3),)/gm;

/** An operation without traits. A REST operation has some, and a request finds it by its shape. */
const RPC_OPERATION_PATTERN = /^export (?:var|const) (\w+)\$ = \[\s*9, \w+, "\1",\s*0,/gm;

/** The simulator's sources write out the name of each operation that it plays. */
const readSimulatorWords = (): ReadonlySet<string> =>
  new Set(
    globSync('{simulator,sandbox}/**/*.ts', { cwd: ROOT }).flatMap(
      (file) => readFileSync(join(ROOT, file), 'utf8').match(/\b[A-Z]\w+/g) ?? [],
    ),
  );

/**
 * The simulator passes whole SDK packages around, so esbuild could drop nothing of them. This gives it only what it
 * reads (simulator/aws/wire/model.ts): the client, enums, exceptions, and the schemas of operations and errors.
 */
export const sdkModels: Plugin = {
  name: 'sdk-models',
  setup({ onLoad, onResolve }) {
    const simulatorWords = readSimulatorWords();
    onResolve({ filter: /^@aws-sdk\/client-[\w-]+$/ }, ({ importer, path }) =>
      importer.startsWith(join(ROOT, 'simulator', sep)) ? { path, namespace: SDK_MODEL_NAMESPACE } : undefined,
    );
    onLoad(
      { filter: /[\\/]@aws-sdk[\\/]client-[\w-]+[\\/]dist-es[\\/]schemas[\\/]schemas_0\.js$/ },
      async ({ path }) => ({
        contents: inlineStrings(await readFile(path, 'utf8')),
      }),
    );
    onLoad({ filter: /./, namespace: SDK_MODEL_NAMESPACE }, async ({ path }) => {
      const resolveDir = join(ROOT, 'node_modules', path, 'dist-es');
      const index = await readFile(join(resolveDir, 'index.js'), 'utf8');
      const source = inlineStrings(await readFile(join(resolveDir, 'schemas/schemas_0.js'), 'utf8'));
      const names = source.match(ROOT_SCHEMA_PATTERN);
      if (names === null) throw new Error(`${path} writes its schemas in a new form: adapt scripts/sdk-models.ts`);
      const keptLines = index.split('\n').filter((line) => /"\.\/(\w+Client"|models\/)/.test(line));
      const unsimulated = [...source.matchAll(RPC_OPERATION_PATTERN)].flatMap(([, name = '']) =>
        simulatorWords.has(name) ? [] : [name],
      );
      const lines = [
        ...keptLines,
        `export { ${names.filter((name) => !unsimulated.includes(name.slice(0, -1))).join()} } from './schemas/schemas_0';`,
        // Their names are enough for the answer NotImplemented.
        ...unsimulated.map((name) => `export const ${name}$ = [9, '', '${name}', 0, 'unit', 'unit'];`),
      ];
      return { contents: lines.join('\n'), resolveDir };
    });
  },
};

const STRING_CONSTANT_PATTERN = /^const (_\w+) = ("[^"\\\n]*");$/gm;

/** The SDK gives each string of its schemas a name such as `_LTFR`. The strings alone compress much better. */
function inlineStrings(source: string): string {
  const strings = new Map([...source.matchAll(STRING_CONSTANT_PATTERN)].map(([, name, text]) => [name, text]));
  return source
    .replace(STRING_CONSTANT_PATTERN, '')
    .replace(/"(?:[^"\\\n]|\\.)*"|[\w$]+/g, (token) => strings.get(token) ?? token);
}
