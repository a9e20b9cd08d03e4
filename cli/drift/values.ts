import { isScalar, parseDocument } from 'yaml';
import { tokenizeHcl } from './hcl-tokens.ts';

/** The place where a file of infrastructure code sets a variable. */
export interface Assignment {
  readonly name: string;
  /** The literal value, without its quotation marks. */
  readonly value: string;
  readonly isQuoted: boolean;
  /** Offsets in the text, quotation marks included. */
  readonly startOffset: number;
  readonly endOffset: number;
}

/** `tfvars`: top-level attributes. `tf`: defaults of variable blocks. `json`: tfvars as JSON. `cdk`: the context in cdk.json. */
export type CodeFileKind = 'tfvars' | 'tf' | 'json' | 'cdk';

export function getCodeFileKind(fileName: string): CodeFileKind | undefined {
  if (fileName === 'cdk.json') return 'cdk';
  if (fileName.endsWith('.tfvars.json')) return 'json';
  if (fileName.endsWith('.tfvars')) return 'tfvars';
  return fileName.endsWith('.tf') ? 'tf' : undefined;
}

/** Returns the values of these names. It leaves out expressions, because only Terraform or CDK can evaluate them. */
export function findAssignments(text: string, kind: CodeFileKind, names: readonly string[]): readonly Assignment[] {
  switch (kind) {
    case 'json':
      return findInJson(text, names, []);
    case 'cdk':
      return findInJson(text, names, ['context']);
    case 'tf':
    case 'tfvars':
      return findInHcl(text, names, kind);
  }
}

/** Parses JSON with the YAML parser, which also reports the offset of each value. */
function findInJson(text: string, names: readonly string[], keyPath: readonly string[]): readonly Assignment[] {
  const document = parseDocument(text);
  if (document.errors.length > 0) return [];
  return names.flatMap((name): Assignment[] => {
    const node = document.getIn([...keyPath, name], true);
    if (!isScalar(node) || node.range == null) return [];
    const [startOffset, endOffset] = node.range;
    return [{ name, value: String(node.value), isQuoted: typeof node.value === 'string', startOffset, endOffset }];
  });
}

const LITERAL_PATTERN = /^(?:".*"|true|false|-?\d+(?:\.\d+)?)$/;

/** Finds literal assignments in HCL. Tracks bracket depth, to ignore a key of the same name inside a map. */
function findInHcl(text: string, names: readonly string[], kind: 'tf' | 'tfvars'): readonly Assignment[] {
  const tokens = tokenizeHcl(text);
  const getText = (index: number): string => tokens[index]?.text ?? '\n';
  const assignments: Assignment[] = [];
  let depth = 0;
  let enclosingVariable: string | undefined;
  for (const [index, { text: token, offset }] of tokens.entries()) {
    if (depth === 0) enclosingVariable = getText(index - 2) === 'variable' ? unquote(getText(index - 1)) : undefined;
    if (['{', '[', '('].includes(token)) depth += 1;
    if (['}', ']', ')'].includes(token)) depth -= 1;
    const isWholeValue = getText(index - 1) === '=' && ['\n', '}'].includes(getText(index + 1));
    if (!isWholeValue || !LITERAL_PATTERN.test(token)) continue;
    const attribute = unquote(getText(index - 2));
    const name =
      kind === 'tfvars'
        ? depth === 0
          ? attribute
          : undefined
        : findDefaultedVariable(enclosingVariable, attribute, depth);
    if (name !== undefined && names.includes(name))
      assignments.push({
        name,
        value: unquote(token),
        isQuoted: token.startsWith('"'),
        startOffset: offset,
        endOffset: offset + token.length,
      });
  }
  return assignments;
}

const findDefaultedVariable = (variable: string | undefined, attribute: string, depth: number): string | undefined =>
  depth === 1 && attribute === 'default' ? variable : undefined;

const unquote = (token: string): string =>
  token.startsWith('"') ? token.slice(1, -1).replace(/\\(["\\])/g, '$1') : token;

/** Formats a value for the file. A number or boolean stays unquoted if the old value was unquoted. */
export function toCodeLiteral(value: string, { isQuoted }: Pick<Assignment, 'isQuoted'>, kind: CodeFileKind): string {
  if (!isQuoted && /^(true|false|-?\d+(\.\d+)?)$/.test(value)) return value;
  // Escape `${` and `%{`, which Terraform would evaluate (Terraform language, "Strings and Templates").
  const isHcl = kind === 'tf' || kind === 'tfvars';
  return JSON.stringify(isHcl ? value.replace(/([$%])\{/g, '$1$1{') : value);
}
