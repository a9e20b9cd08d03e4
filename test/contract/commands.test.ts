import { describe, expect, test } from 'vitest';
import { OPERATION_KINDS } from '../../core/base/kinds.ts';
import {
  COMMANDS,
  type CommandSpec,
  findCommandByModal,
  opensCommandModal,
  parseCommand,
} from '../../core/slack/commands.ts';
import { formatHelp } from '../../core/slack/help.ts';
import { needsConfirmationModal } from '../../core/slack/inbound.ts';
import { COMMAND_HANDLERS } from '../../lambdas/functions/handlers.ts';
import { imports, isTest, listSources, type Source, stripComments } from './sources.ts';

/** A command is a row of core/slack/commands.ts, a handler and its messages: nothing else knows it by its name. */
const rows: readonly CommandSpec[] = COMMANDS;
const names = rows.map((row) => row.name);

test('every command has its own handler in a file of the same name, and every handler has a command', () => {
  expect(Object.keys(COMMAND_HANDLERS).sort()).toEqual([...names].sort());
  // Votes are judged by one function, whatever they are: they are handed on in one way.
  // The two moves and a reprotect only show their plan, and share that handler.
  const own = rows.flatMap(({ name, vote }) =>
    vote !== undefined || ['promote', 'failback', 'reprotect'].includes(name) ? [] : [name],
  );
  expect(COMMAND_HANDLERS.failback).toBe(COMMAND_HANDLERS.promote);
  expect(new Set(Object.values(COMMAND_HANDLERS)).size).toBe(own.length + 2);
  const table = listSources().find(({ path }) => path === 'lambdas/functions/handlers.ts')?.text ?? '';
  for (const file of [...own, 'vote', 'show-plan']) {
    expect(table).toMatch(new RegExp(`from '\\.\\./[a-z/-]+/${file}\\.ts'`));
  }
});

describe.each(rows)('/dr $name', (row) => {
  const { name, usage, description } = row;

  test('the command has a lower-case name, a matching usage line and a well-formed description', () => {
    expect(name).toMatch(/^[a-z][a-z-]*$/);
    expect(`${usage} `).toContain(`/dr ${name} `);
    expect(description).toMatch(/^[a-z].{5,}[^.]$/);
  });

  test.each([`help ${name}`, `HELP ${name.toUpperCase()}`])('"/dr %s" prints the command’s usage', (typed) => {
    const parsed = parseCommand(typed, ['shop']);
    if (!parsed.ok || parsed.value.command.name !== 'help') throw new Error(`${typed} is not understood`);
    expect(formatHelp(parsed.value.command.topic).split('\n• ')[0]).toBe(`\`${usage}\`: ${description}.`);
  });

  test('the command is registered once and listed in the help', () => {
    expect(formatHelp(undefined)).toContain(name);
    expect(rows.filter((each) => each.name === name)).toEqual([row]);
  });

  test('the command opens a modal only if it starts an operation or needs confirmation', () => {
    expect([opensCommandModal(name), opensCommandModal(`  ${name.toUpperCase()} shop`)]).toEqual(
      row.operationKind === undefined && !(row.vote !== undefined && needsConfirmationModal(row.vote))
        ? [false, false]
        : [true, true],
    );
    if (row.operationKind === undefined) return;
    expect(findCommandByModal(row.operationKind)).toBe(row);
    // Refusals name the command that starts a kind of operation by the kind (core/approvals/votes.ts).
    expect([row.operationKind, OPERATION_KINDS]).toEqual([name, expect.arrayContaining([name])]);
    expect(row.role).not.toBe('anyone');
  });

  test('a voting command requires an approver and starts no operation', () => {
    if (row.vote !== undefined) expect([row.role, row.operationKind]).toEqual(['approver', undefined]);
  });
});

/** Files that receive, parse or handle commands. Elsewhere the same words are kinds of operations and votes. */
const knowsCommands = (source: Source): boolean =>
  !isTest(source.path) &&
  source.path !== 'core/slack/commands.ts' &&
  (/^lambdas\/slack\/(receiver|commands)\//.test(source.path) ||
    imports(source).some((name) => /(^|\/)commands\.ts$/.test(name)));

const NAME = `(?:${names.join('|')})`;
const DECIDES = new RegExp(
  [
    `[!=]==?\\s*['"\`]${NAME}['"\`]`,
    `['"\`]${NAME}['"\`]\\s*[!=]==?`,
    `\\bcase\\s+['"\`]${NAME}['"\`]`,
    `\\b(?:startsWith|includes|has|get)\\(\\s*['"\`]${NAME}\\b`,
    `/[^/\\n]*\\b${NAME}\\b[^/\\n]*/[a-z]*\\.(?:test|exec)\\(`,
    `=\\s*/[^/\\n]*(?:\\b|\\\\[sb][*+]?)${NAME}\\b[^\\n]*/[a-z]*;`,
  ].join('|'),
);

const deciding = (files: readonly Source[]): string[] =>
  files.flatMap(({ path, text }) =>
    stripComments(text)
      .split('\n')
      .filter((line) => DECIDES.test(line))
      .map((line) => `${path}: ${line.trim()}`),
  );

test('no file outside the command table and its handlers branches on a command’s name', () => {
  const files = listSources().filter(knowsCommands);
  const paths = files.map(({ path }) => path);
  for (const path of [
    'lambdas/functions/command.ts',
    'lambdas/slack/approve/vote-command.ts',
    'lambdas/slack/receiver/listeners.ts',
  ]) {
    expect(paths).toContain(path);
  }
  expect(deciding(files)).toEqual([]);
});

test('the check for branching on command names detects comparisons, cases and regular expressions', () => {
  for (const text of [
    "if (command.name === 'abort') return;",
    "if ('abort' !== command.name) return;",
    "    case 'status': {",
    "if (text.startsWith('promote shop')) return;",
    'const OPENS_DIALOG = /^\\s*promote(\\s|$)/i;',
    'if (/^help/.test(text)) return;',
  ])
    expect(deciding([{ path: 'x.ts', text }]), text).toHaveLength(1);
  for (const text of ["const PROMOTE = { kind: 'promote' };", '`/dr promote shop`', "case 'aborted':"])
    expect(deciding([{ path: 'x.ts', text }]), text).toEqual([]);
});

test('every feature with dialogs is registered', () => {
  const named = listSources().flatMap(({ path, text }) =>
    path.startsWith('lambdas/') ? [...text.matchAll(/export const (\w+): FindFeatureModal/g)] : [],
  );
  const table = listSources().find(({ path }) => path === 'lambdas/functions/modals.ts')?.text ?? '';
  expect(named.length).toBeGreaterThan(1);
  for (const [, name] of named) expect(table).toMatch(new RegExp(`FEATURE_MODAL_LOOKUPS = \\[[^\\]]*\\b${name}\\b`));
});
