import { posix } from 'node:path';
import type { CodeVariable } from '../../core/plan/infrastructure-code.ts';
import type { CodeFile } from './checkout.ts';
import { formatUnifiedDiff } from './unified-diff.ts';
import { type Assignment, type CodeFileKind, findAssignments, getCodeFileKind, toCodeLiteral } from './values.ts';

export interface CodeDrift {
  /** A unified diff that corrects each variable that has the inactive region's value. Empty if there is none. */
  readonly patch: string;
  /** The wrong values that the patch does not correct, each with the reason. */
  readonly unpatchedValues: readonly string[];
  /** Variables that no file gives a value. */
  readonly missingVariables: readonly string[];
  readonly repeatedVariables: readonly RepeatedVariable[];
}

/** A variable that the patch changes, and to which several files give the value of home or the standby. */
export interface RepeatedVariable {
  readonly name: string;
  readonly files: readonly CodeFile[];
}

interface FileAssignments {
  readonly file: CodeFile;
  readonly kind: CodeFileKind;
  readonly assignments: readonly Assignment[];
}

/** Returns the differences between a checkout and the values that it must have now. Pure. */
export function findCodeDrift(files: readonly CodeFile[], variables: readonly CodeVariable[]): CodeDrift {
  const names = variables.map(({ name }) => name);
  const allFiles = files.flatMap((file): FileAssignments[] => {
    const kind = getCodeFileKind(posix.basename(file.path));
    return kind === undefined ? [] : [{ file, kind, assignments: findAssignments(file.text, kind, names) }];
  });
  const effectiveFiles = allFiles.map((entry) => ({
    ...entry,
    assignments: entry.assignments.filter((assignment) => !isDefaultOverridden(assignment, entry, allFiles)),
  }));

  const corrections = effectiveFiles.map((entry) => correctFile(entry, variables));
  const assignedNames = new Set(effectiveFiles.flatMap((entry) => entry.assignments.map(({ name }) => name)));
  return {
    patch: corrections.map(({ patch }) => patch).join(''),
    unpatchedValues: corrections.flatMap(({ unpatchedValues }) => unpatchedValues),
    missingVariables: names.filter((name) => !assignedNames.has(name)),
    repeatedVariables: variables.flatMap((variable) => findRepetition(variable, effectiveFiles) ?? []),
  };
}

function correctFile(
  { file, kind, assignments }: FileAssignments,
  variables: readonly CodeVariable[],
): Pick<CodeDrift, 'patch' | 'unpatchedValues'> {
  const unpatchedValues: string[] = [];
  let { text } = file;

  // Replace from the end of the file, so that the remaining offsets stay valid.
  for (const assignment of assignments.toSorted((a, b) => b.startOffset - a.startOffset)) {
    const { name, value, startOffset, endOffset } = assignment;
    const variable = variables.find((each) => each.name === name);
    if (variable === undefined || value === variable.newValue) continue;

    const difference = `${file.path}: ${name} is ${value}, and must be ${variable.newValue}`;
    if (value !== variable.oldValue)
      unpatchedValues.push(`${difference}. It is no region's value, so it is left to you`);
    else if (file.utf8Prefix === undefined)
      unpatchedValues.push(`${difference}. Only UTF-8 can be patched: save the file as UTF-8, or change it by hand`);
    else text = text.slice(0, startOffset) + toCodeLiteral(variable.newValue, assignment, kind) + text.slice(endOffset);
  }

  const { path, utf8Prefix = '' } = file;
  return { patch: formatUnifiedDiff(path, utf8Prefix + file.text, utf8Prefix + text), unpatchedValues };
}

function findRepetition(
  { name, oldValue, newValue }: CodeVariable,
  entries: readonly FileAssignments[],
): RepeatedVariable | undefined {
  const listFiles = (values: readonly string[]): readonly CodeFile[] =>
    entries
      .filter(({ assignments }) => assignments.some((each) => each.name === name && values.includes(each.value)))
      .map(({ file }) => file);
  const files = listFiles([oldValue, newValue]);
  return files.length > 1 && listFiles([oldValue]).length > 0 ? { name, files } : undefined;
}

/** Returns whether a tfvars file in the same folder overrides a default (Terraform language, "Input variables"). */
const isDefaultOverridden = (
  { name }: Assignment,
  { file, kind }: FileAssignments,
  allFiles: readonly FileAssignments[],
): boolean =>
  kind === 'tf' &&
  allFiles.some(
    (other) =>
      other.kind !== 'tf' &&
      other.kind !== 'cdk' &&
      posix.dirname(other.file.path) === posix.dirname(file.path) &&
      other.assignments.some((assignment) => assignment.name === name),
  );
