const CONTEXT_LINE_COUNT = 3;

/** Returns a unified diff of two texts with equally many lines, as `git apply` takes it. Empty if the texts are equal. */
export function formatUnifiedDiff(path: string, oldText: string, newText: string): string {
  const [oldLines, newLines] = [splitLines(oldText), splitLines(newText)];
  if (oldLines.length !== newLines.length) throw new Error(`${path}: lines were added or removed`);
  const changedIndexes = oldLines.flatMap((line, index) => (line === newLines[index] ? [] : [index]));
  if (changedIndexes.length === 0) return '';
  const hunks = groupIntoHunks(changedIndexes, oldLines.length).map(([from, to]) => {
    const lineCount = to - from;
    const body = formatHunk(oldLines, newLines, from, to);
    return `@@ -${from + 1},${lineCount} +${from + 1},${lineCount} @@\n${body}`;
  });
  return `diff --git a/${path} b/${path}\n--- a/${path}\n+++ b/${path}\n${hunks.join('')}`;
}

/** Splits text into lines, keeping their line breaks. The last line may have none. */
const splitLines = (text: string): readonly string[] => text.match(/[^\n]*\n|[^\n]+$/g) ?? [];

/** Returns each hunk's line range as `[from, to)`. Changes whose context lines touch share one hunk. */
function groupIntoHunks(changedIndexes: readonly number[], lineCount: number): readonly (readonly [number, number])[] {
  const hunks: [number, number][] = [];
  for (const index of changedIndexes) {
    const [from, to] = [Math.max(0, index - CONTEXT_LINE_COUNT), Math.min(lineCount, index + CONTEXT_LINE_COUNT + 1)];
    const lastHunk = hunks.at(-1);
    if (lastHunk !== undefined && from <= lastHunk[1]) lastHunk[1] = to;
    else hunks.push([from, to]);
  }
  return hunks;
}

/** Formats one hunk. For consecutive changed lines, prints all old lines first and then all new ones. */
function formatHunk(oldLines: readonly string[], newLines: readonly string[], from: number, to: number): string {
  let text = '';
  let [removed, added] = ['', ''];
  for (let index = from; index <= to; index += 1) {
    const [oldLine, newLine] = [oldLines[index] ?? '', newLines[index] ?? ''];
    if (index < to && oldLine !== newLine) {
      removed += markMissingNewline(`-${oldLine}`);
      added += markMissingNewline(`+${newLine}`);
      continue;
    }
    text += removed + added + (index < to ? markMissingNewline(` ${oldLine}`) : '');
    [removed, added] = ['', ''];
  }
  return text;
}

const markMissingNewline = (line: string): string =>
  line.endsWith('\n') ? line : `${line}\n\\ No newline at end of file\n`;
