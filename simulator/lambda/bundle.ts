import { createHash } from 'node:crypto';
import vm from 'node:vm';
import { type Context, createContext } from './context.ts';
import { installGlobals, OWN } from './modules/globals.ts';
import type { FunctionOptions } from './spec.ts';

/** A function's code: one CommonJS file. */
export interface Bundle {
  readonly path: string;
  readonly text: string;
  readonly size: number;
  /** The `CodeSha256`, in base64. It hashes the source text and its constants, since there is no zip archive. */
  readonly sha256: string;
  /** The export that Lambda calls. */
  readonly handler: string;
  /** The JSON values of the constants that the source text uses without defining them. */
  readonly constants: readonly string[];
  /** Compiles the source text. Throws a SyntaxError if it is invalid. */
  readonly compile: () => Code;
}

/**
 * Compiled code, in the context that all its environments share: the built-in objects, which no bundle changes
 * (simulator/lambda/test/context.slow.test.ts), and what V8 learns of the code while it runs. A context for every environment
 * made it run cold, and a run cost a third more.
 */
interface Code {
  readonly context: Context;
  /** Takes an environment's own globals (`OWN`); what it returns runs the file from its first line. */
  readonly start: (...own: readonly unknown[]) => (...module: readonly unknown[]) => void;
}

/** The last used last. */
const compiled = new Map<string, Code>();
/** Muster has a dozen bundles; tests define hundreds of small ones. */
const MOST = 40;

/** Caches digests by source text. The cache is bounded, because each embedded configuration adds megabytes of keys. */
const digests = new Map<string, Pick<Bundle, 'size' | 'sha256'>>();

function digestOf(text: string): Pick<Bundle, 'size' | 'sha256'> {
  const known = digests.get(text);
  if (known !== undefined) return known;
  const sha256 = createHash('sha256').update(text).digest('base64');
  const digest = { size: Buffer.byteLength(text), sha256 };
  if (digests.size >= 2 * MOST) digests.clear();
  digests.set(text, digest);
  return digest;
}

/** `import("node:…")` in CommonJS. A `vm` script cannot use it: it becomes a call to a function that is passed in. */
const DYNAMIC_IMPORT = /(?<![\w$.])import\(\s*(["'](?:node:)?[\w/]+["'])\s*\)/g;

/** `handler` is `<file>.<export>`, as in Lambda's configuration. */
export function bundleOf({
  source: text,
  constants = {},
  handler,
}: Pick<FunctionOptions, 'source' | 'constants' | 'handler'>): Bundle {
  const dot = handler.lastIndexOf('.');
  const path = `/var/task/${handler.slice(0, dot)}.js`;
  const { size, sha256 } = digestOf(text);
  const values = Object.values(constants);
  const stamp = values.length === 0 ? sha256 : digestOf(`${sha256}${values.join()}`).sha256;
  const key = [path, sha256, ...Object.keys(constants)].join();
  const compile = (): Code => {
    const code = compiled.get(key) ?? codeOf(path, text, Object.keys(constants));
    compiled.delete(key);
    compiled.set(key, code);
    const [oldest] = compiled.keys();
    if (compiled.size > MOST && oldest !== undefined) compiled.delete(oldest);
    return code;
  };
  return { path, text, size, sha256: stamp, handler: handler.slice(dot + 1), constants: values, compile };
}

function codeOf(path: string, text: string, constants: readonly string[]): Code {
  const source = text.replace(/^#!.*/, '').replaceAll(DYNAMIC_IMPORT, '__import($1)');
  const module = ['exports', 'require', 'module', '__filename', '__dirname', '__import', ...constants];
  const wrapped = `(function (${OWN.join(', ')}) { return function (${module.join(', ')}) {${source}\n}; })`;
  const script = new vm.Script(wrapped, { filename: path });
  const context = createContext();
  installGlobals(context.global);
  return { context, start: script.runInContext(context.vmContext) as Code['start'] };
}
