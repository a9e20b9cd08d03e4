import { isScalar, parseDocument } from 'yaml';

/** The place where a file of infrastructure code sets a variable. */
export interface Assignment {
  readonly name: string;
  /** As the code has it, without its quotation marks. */
  readonly value: string;
  readonly isQuoted: boolean;
  /** Offsets in the text, quotation marks included. */
  readonly from: number;
  readonly to: number;
}

/** `tfvars`: top-level attributes. `tf`: defaults of variable blocks. `json`: tfvars as JSON. `cdk`: the context in cdk.json. */
export type CodeFileKind = 'tfvars' | 'tf' | 'json' | 'cdk';

export function getCodeFileKind(file: string): CodeFileKind | undefined {
  if (file === 'cdk.json') return 'cdk';
  if (file.endsWith('.tfvars.json')) return 'json';
  if (file.endsWith('.tfvars')) return 'tfvars';
  return file.endsWith('.tf') ? 'tf' : undefined;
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

/** JSON is YAML, and its parser knows where each value stands. */
function findInJson(text: string, names: readonly string[], path: readonly string[]): readonly Assignment[] {
  const document = parseDocument(text);
  if (document.errors.length > 0) return [];
  return names.flatMap((name): Assignment[] => {
    const node = document.getIn([...path, name], true);
    if (!isScalar(node) || node.range == null) return [];
    const [from, to] = node.range;
    return [{ name, value: String(node.value), isQuoted: typeof node.value === 'string', from, to }];
  });
}

const ATTRIBUTE_PATTERN =
  /^\s*"?([A-Za-z_][\w-]*)"?\s*=\s*("(?:[^"\\]|\\.)*"|true|false|-?\d+(?:\.\d+)?)\s*(?:#.*|\/\/.*)?\r?$/;
const VARIABLE_PATTERN = /^\s*variable\s+"([^"]+)"\s*\{/;
const HEREDOC_PATTERN = /<<[-~]?\s*([A-Za-z_]\w*)\s*\r?$/;

/** Line by line, with the depth of braces: an attribute of the same name inside a map is another one. */
function findInHcl(text: string, names: readonly string[], kind: 'tf' | 'tfvars'): readonly Assignment[] {
  const assignments: Assignment[] = [];
  let [depth, offset] = [0, 0];
  let variable: string | undefined;
  let heredocDelimiter: string | undefined;
  for (const line of text.split('\n')) {
    const lineStart = offset;
    offset += line.length + 1;
    if (heredocDelimiter !== undefined) {
      if (line.trim() === heredocDelimiter) heredocDelimiter = undefined;
      continue;
    }
    heredocDelimiter = HEREDOC_PATTERN.exec(line)?.[1];
    if (depth === 0) variable = VARIABLE_PATTERN.exec(line)?.[1];
    const [, attribute, literal] = ATTRIBUTE_PATTERN.exec(line) ?? [];
    const name =
      kind === 'tfvars' ? (depth === 0 ? attribute : undefined) : findDefaultedVariable(variable, attribute, depth);
    if (name !== undefined && literal !== undefined && names.includes(name)) {
      const from = lineStart + line.indexOf(literal, line.indexOf('=') + 1);
      const isQuoted = literal.startsWith('"');
      const value = isQuoted ? unquote(literal) : literal;
      assignments.push({ name, value, isQuoted, from, to: from + literal.length });
    }
    depth += countDepthChange(line);
  }
  return assignments;
}

const findDefaultedVariable = (
  variable: string | undefined,
  attribute: string | undefined,
  depth: number,
): string | undefined => (depth === 1 && attribute === 'default' ? variable : undefined);

/** How much deeper the line ends than it began; what is in quotation marks or a comment does not count. */
function countDepthChange(line: string): number {
  const code = line.replace(/"(?:[^"\\]|\\.)*"/g, '').replace(/(?:#|\/\/).*$/, '');
  return (code.match(/[{[]/g) ?? []).length - (code.match(/[}\]]/g) ?? []).length;
}

const unquote = (literal: string): string => literal.slice(1, -1).replace(/\\(["\\])/g, '$1');

/** A value as the file writes it: bare where it was bare and still can be. */
export function toCodeLiteral(value: string, { isQuoted }: Pick<Assignment, 'isQuoted'>, kind: CodeFileKind): string {
  if (!isQuoted && /^(true|false|-?\d+(\.\d+)?)$/.test(value)) return value;
  // Terraform would evaluate `${` and `%{` (Terraform language, "Strings and Templates").
  const isHcl = kind === 'tf' || kind === 'tfvars';
  return JSON.stringify(isHcl ? value.replace(/([$%])\{/g, '$1$1{') : value);
}
