import type { ScreenDecision, ScreenEnd, ScreenEvent, Verdict, WatchScreen } from '../core/terminal/screen.ts';
import { colorText, measureText, PIPE_LAYOUT, removeControlCharacters, wrapText } from './layout.ts';
import { toTerminalText } from './markup.ts';
import type { ShownPlan } from './modal.ts';
import type { Terminal } from './terminal.ts';

/** The rows that a person sees without scrolling, even in a small terminal. */
const LAST_SCREEN_ROWS = 20;
const GOOD_END_LABELS: readonly string[] = ['DONE', 'PASSED'];

/** Prints what is new in each answer to `watch`, so that nothing is printed twice. */
export class WatchPrinter {
  readonly #terminal: Terminal;
  readonly #shownPlan: ShownPlan | undefined;
  #previous: WatchScreen | undefined;
  #date = '';

  constructor(terminal: Terminal, shownPlan?: ShownPlan) {
    this.#terminal = terminal;
    this.#shownPlan = shownPlan;
  }

  print(screen: WatchScreen, hasProgressLine: boolean): void {
    const { events, notices, steps, decisions, end } = screen;
    const previous = this.#previous;
    this.#previous = screen;

    const decisionTexts = decisions.flatMap((decision) => this.#formatDecision(decision, previous));
    const newNotices = omit(notices, previous?.notices).filter(
      (notice) => decisionTexts.length === 0 || !decisions.some(({ verdict }) => verdict.text.includes(notice)),
    );
    const texts = [
      ...events.flatMap((event) => this.#formatEvent(event)),
      ...[...(hasProgressLine ? [] : omit(steps, previous?.steps)), ...newNotices].map((text) => this.#format(text)),
      ...decisionTexts,
      ...(end === undefined ? [] : this.#formatEnd(end)),
    ].filter((text, index, all) => text !== '' || all[index - 1] !== '');

    if (hasProgressLine && texts.length > 0) this.#terminal.showProgress?.('');
    for (const text of texts) this.#terminal.print(text);
    if (hasProgressLine) this.#terminal.showProgress?.(toTerminalText(screen.progress, false));
  }

  #wrap(text: string): string {
    return wrapText(text, { width: this.#terminal.width ?? PIPE_LAYOUT.width });
  }

  /** A code block's commands are not wrapped, and get lines of their own, so that people can copy them. */
  #format(mrkdwn: string): string {
    return mrkdwn
      .split(/\n?```(.*?)```\n?/s)
      .map((part, index) =>
        index % 2 === 0
          ? this.#wrap(toTerminalText(part, false))
          : toTerminalText(`\`\`\`${part}\`\`\``, false).slice(3, -3),
      )
      .filter((part) => part !== '')
      .join('\n');
  }

  #formatVerdict({ label, text }: Verdict, color: 'green' | 'yellow' | 'red'): string {
    return this.#wrap(`${colorText(label, color, this.#terminal)}: ${toTerminalText(text, false)}`);
  }

  #formatEvent({ at, text, details, round }: ScreenEvent): readonly string[] {
    const [date, time] = [at.slice(0, 10), at.slice(11, 19)];
    const dateLines = date === this.#date ? [] : [removeControlCharacters(`${date}, times in UTC`)];
    this.#date = date;

    const newDetails = this.#omitShownPlan(details, round);
    return [
      ...dateLines,
      this.#format(`${time}  ${text.replaceAll(`|${date} `, '|')}`),
      ...(newDetails.length === 0 ? [] : [this.#format(newDetails.join('\n'))]),
    ];
  }

  /** Of the plan that the dialog has shown, returns only what has changed since. Earlier plans no longer matter. */
  #omitShownPlan(lines: readonly string[], round: number | undefined): readonly string[] {
    const shown = this.#shownPlan;
    if (shown === undefined || (round ?? 0) > shown.round) return lines;

    const newLines = omit(lines, shown.lines);
    if (round === undefined) return newLines;
    return shown.isDraft && newLines.length > 0 ? ['Changed since the plan above:', ...newLines] : [];
  }

  /** Returns a new question whole. Of an open one, returns only the lines that have changed. */
  #formatDecision({ key, round, facts, verdict, choices }: ScreenDecision, previous?: WatchScreen): readonly string[] {
    const printed = previous?.decisions.find((decision) => decision.key === key);
    const isShown = round !== undefined && round === this.#shownPlan?.round;
    const newFacts = isShown
      ? facts.filter((fact) => !this.#shownPlan?.lines.some((line) => line.endsWith(fact)))
      : facts;
    const formatAll = (lines: readonly string[]): readonly string[] => lines.map((line) => this.#format(line));

    if (printed?.verdict.label === verdict.label)
      return formatAll([...omit(newFacts, printed.facts), ...omit(choices, printed.choices)]);
    return ['', ...formatAll(newFacts), this.#formatVerdict(verdict, 'yellow'), ...formatAll(choices), ''];
  }

  #formatEnd({ details, verdict, result, toDos }: ScreenEnd): readonly string[] {
    const color = GOOD_END_LABELS.includes(verdict.label) ? 'green' : 'red';
    const listLines =
      toDos.length > 1
        ? ['What is left to do', ...toDos.map((text, index) => `${index + 1}. ${text}`)]
        : toDos.map((text) => `Next: ${text}`);
    const texts = [this.#formatVerdict(verdict, color), ...[...result, ...listLines].map((line) => this.#format(line))];

    // A long list pushes the verdict off a terminal's screen. A pipe has no screen.
    const { width = PIPE_LAYOUT.width } = this.#terminal;
    const rowCount = texts.flatMap((text) => text.split('\n')).reduce((sum, line) => sum + countRows(line, width), 0);
    const [next] = toDos;
    const reminder =
      width === PIPE_LAYOUT.width || rowCount <= LAST_SCREEN_ROWS
        ? []
        : ['', this.#formatVerdict(verdict, color), ...(next === undefined ? [] : [this.#format(`Next: ${next}`)])];
    return ['', ...details.map((line) => this.#format(line)), ...texts, ...reminder];
  }
}

const omit = (lines: readonly string[], printedLines: readonly string[] = []): readonly string[] =>
  lines.filter((line) => !printedLines.includes(line));

/** A command that is wider than the terminal fills several rows. */
const countRows = (line: string, width: number): number => Math.max(1, Math.ceil(measureText(line) / width));
