import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { LedgerEvent } from '../../../core/events/events.ts';
import { toScreenEvent } from '../../../core/terminal/operation-screen.ts';
import { rewordForTerminal, rewordPlanLine } from '../../../core/terminal/wording.ts';

/** The code whose sentences a terminal shows as they are: the reasons of pauses, the events and the tasks at the end. */
const SOURCES = [
  'core/{data,engine,plan,steps}/**/*.ts',
  'lambdas/{steps,engine/runner}/**/*.ts',
  'core/slack/messages/{choices,confirm,decision,drill-result,pause-outlook,thread-events,vote-receipt}.ts',
];

test('no sentence of a step, a pause or an approval keeps a word of Slack’s', () => {
  const lines = globSync(SOURCES)
    .flatMap((file) => readFileSync(file, 'utf8').split('\n'))
    .filter((line) => !/^\s*(?:\/?\*|\/\/|import|\} from)/.test(line) && !line.includes('showsAllSteps'));
  const hasSlackWord = (line: string) => /\b[Pp]ress(?:es)? [A-Z]|[Tt]he (?:thread|buttons?|channel)\b/.test(line);
  expect(lines.filter(hasSlackWord).length).toBeGreaterThan(20);
  expect(lines.map(rewordForTerminal).filter(hasSlackWord)).toEqual([]);
});

test('a person’s reason in a dialog stays as it was typed', () => {
  for (const line of ['Requested by Ana: press Retry.', '• :lock: *Locked by* Bo: do not press Approve'])
    expect(rewordPlanLine(line)).toBe(line);
});

test.each([
  ['skipped', 'press Retry'],
  ['done', 'choose Retry'],
])('the line of a step that is %s says "%s", because only a skip quotes a person', (outcome, expected) => {
  const event = { type: 'step-done', data: { outcome } } as LedgerEvent;
  expect(toScreenEvent({ event, text: 'press Retry' }).text).toBe(expected);
});
