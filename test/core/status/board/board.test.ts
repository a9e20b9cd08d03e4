import { expect, test } from 'vitest';
import { formatAnswerPart } from '../../../../client/run.ts';
import { ROLLBACK_ADVICE } from '../../../../core/plan/placement/rollback-advice.ts';
import { buildBoard, findBoardChange } from '../../../../core/status/board/board.ts';
import { formatBoardText, renderBoard } from '../../../../core/status/board/board-message.ts';
import { listBoardParts } from '../../../../core/status/board/board-table.ts';
import type { BoardEntry } from '../../../../core/status/board/entry.ts';
import { complaintsOfView } from '../../../../simulator/slack/blocks.ts';
import { expectNothingBroken, TERMINAL_WIDTHS } from '../../../cli/pseudo-terminal.ts';
import { getShop, timeAt } from '../../fixture.ts';
import { TEAM_CONFIG } from '../../messages-world.ts';

const NOW = timeAt(0);
const READY: BoardEntry = {
  application: 'shop',
  app: getShop(),
  state: 'ready',
  users: 'served from us-east-1',
  isServed: true,
  target: { side: 'Standby', region: 'us-west-2', condition: 'ready' },
  marks: [],
};
const DOWN = { state: 'down', users: 'no answer from us-east-1', isServed: false, action: 'promote' } as const;
const NOT_READY = { state: 'not-ready', target: { ...READY.target, condition: 'NOT ready' }, note: 'Why: x.' } as const;
const REQUEST = {
  kind: 'promote',
  phase: 'waiting',
  needsPeople: true,
  isApproved: false,
  startedStepCount: 1,
} as const;

type Change = Partial<BoardEntry>;
const repeat = (count: number, change: Change = {}) => Array.from({ length: count }, () => change);
const toBoard = (...changes: Change[]) =>
  buildBoard(
    changes.map((change, nth) => ({ ...READY, application: `app${nth}`, ...change })),
    TEAM_CONFIG,
  );
const format = (...changes: Change[]) => formatBoardText(toBoard(...changes), NOW);
const listButtons = (...changes: Change[]) =>
  renderBoard(toBoard(...changes), NOW).flatMap((block) =>
    block.type === 'section' && block.accessory?.type === 'button'
      ? `${block.accessory.text.text}${block.accessory.style ? ' green' : ''}`
      : [],
  );

test.each<[Change[], string]>([
  [[DOWN, NOT_READY, { state: 'may-be-down' }], '1 of 3 applications is down'],
  [[{}, NOT_READY], 'Both serve users, but 1 needs a look'],
  [[NOT_READY, NOT_READY], 'Both serve users, but need a look'],
  [[{}, { state: 'running' }], 'Both serve users'],
  [[{}, { state: 'running', isServed: false }], '1 of 2 applications has an operation under way'],
  [[{}, { state: 'unknown', isServed: false }], '1 of 2 applications needs a look'],
  [[{}, { isServed: false }], 'No fault is known'],
])('the verdict counts only the worst state, and claims only what was observed (%#)', (changes, verdict) => {
  expect(toBoard(...changes).verdict).toBe(verdict);
});

test('only the first row’s button is green, and only if the row is urgent and has no sentence', () => {
  expect(listButtons(DOWN, DOWN)).toEqual(['Open promote of app0 ... green', 'Open promote of app1 ...']);
  expect(listButtons({ ...DOWN, note: ROLLBACK_ADVICE }, {})).toEqual(['Open promote of app0 ...']);
  expect(listButtons({ state: 'away', action: 'failback' }, {})).toEqual(['Open failback of app0 ...']);
});

test('requests of single applications are a row each, and a group’s request is one row', () => {
  const request = (group?: string): Change => ({
    ...DOWN,
    action: 'request',
    operation: { ...REQUEST, url: undefined, group },
  });
  expect(listButtons(...repeat(3, request()))).toHaveLength(3);
  const healthy: Change = { ...request('store'), ...{ state: 'waiting', users: READY.users } };
  expect(listButtons(request('store'), healthy)).toEqual(['Open the request ... green']);
  expect(format(request('store'), healthy)).toMatch(/Down: app0.*Waits for people: app1.*of group store/s);
});

test('beside an outage, an application that is NOT ready keeps its reason', () => {
  const inTerminal = listBoardParts(toBoard(DOWN, NOT_READY)).map((part) =>
    formatAnswerPart(part, { isColored: false }),
  );
  expect(format(DOWN, NOT_READY)).toMatch(/NOT ready:\* app1\nWhy: x\./);
  expect(format(DOWN, NOT_READY, { ...NOT_READY, note: 'Why: y.' })).toMatch(/app1, app2\napp1: Why: x\./);
  expect(inTerminal.join('\n')).toContain('  app1 (NOT ready):\n    Why: x.');
});

test('a shared row shows its earliest time', () => {
  const failing = [600, 0, 300].map((at_s) => ({ ...DOWN, failingSince: timeAt(at_s) }));
  expect(format(...failing)).toContain(`^${Math.floor(Date.parse(NOW) / 1000)}^`);
});

test('36 applications of which one is not ready take at most 70 words, and marked ones stay named', () => {
  const text = format(NOT_READY, { marks: ['locked'] }, ...repeat(34));
  expect(text).toContain('*35 served from us-east-1, ready*, with app1 (locked)');
  expect(text.split(/\s+/).length).toBeLessThanOrEqual(70);
});

test.each([
  ['one cause', () => 'x'],
  ['a cause each', (nth: number) => `cause ${nth}`],
])('120 failing applications with %s are all named within Slack’s limits', (_, getNote) => {
  const names = Array.from({ length: 120 }, (_, nth) => `an-application-of-long-name-${nth}`);
  const blocks = renderBoard(
    toBoard(...names.map((application, nth) => ({ ...DOWN, application, note: getNote(nth) }))),
    NOW,
  );
  expect(complaintsOfView({ type: 'home', blocks }, 'home')).toEqual([]);
  expect(blocks.length).toBeLessThan(45);
  expect(new Set(JSON.stringify(blocks).match(/an-application-of-long-name-\d+/g)).size).toBe(120);
});

test.each<[string, Change, boolean]>([
  ['is ready', { target: READY.target }, false],
  ['is not ready', { target: NOT_READY.target }, true],
  ['may be no better', { action: undefined }, true],
  ['is not needed', { state: 'ready', action: undefined }, true],
])('a second check that finds that the standby %s: %j', (_, change, isChanged) => {
  const pending = { ...DOWN, target: { ...READY.target, condition: 'no known fault' } };
  const board = findBoardChange(toBoard(pending, {}), toBoard({ ...pending, ...change }, {}));
  expect(board?.entries.map(({ application }) => application)).toEqual(isChanged ? ['app0'] : undefined);
});

test.each(TERMINAL_WIDTHS)('the terminal’s board fits %i columns, and keeps its columns aligned', (width) => {
  const long = { application: 'an-application-of-a-long-name', marks: ['locked', 'armed, but blocked'] };
  const board = toBoard({ ...DOWN, ...long, note: ROLLBACK_ADVICE, taskDue_ms: Date.parse(NOW) }, NOT_READY, {});
  const lines = listBoardParts(board).flatMap((part) =>
    formatAnswerPart(part, { isColored: false, width }).split('\n'),
  );
  expectNothingBroken({ lines, columns: width });
  expect(new Set(lines.map((line) => line.search(/USERS|no answer|served from/)).filter((at) => at >= 0)).size).toBe(1);
  expect(lines).toContain('    npx --no-install muster promote an-application-of-a-long-name');
});

const UNTRIED: Change = { app: { ...READY.app, mode: 'observe' }, users: 'passing the health check in us-east-1' };

test.each([
  [1, [UNTRIED], '*app0 passes its health check*'],
  [12, [UNTRIED, ...repeat(11)], '*All 12 pass their health checks*'],
])('the headline of %i claims only health checks if an application gets no test write', (_, changes, headline) => {
  expect(format(...changes)).toContain(headline);
});

test.each(TERMINAL_WIDTHS)('the longer words for a health check fit %i columns', (width) => {
  const lines = listBoardParts(toBoard(...repeat(12, UNTRIED))).flatMap((part) =>
    formatAnswerPart(part, { isColored: false, width }).split('\n'),
  );
  expectNothingBroken({ lines, columns: width });
});

test.each(TERMINAL_WIDTHS)('a long "Why" wraps within %i columns, and stays indented', (width) => {
  const note = `Why: ${'no drill or move has seen the application serve in us-west-2, '.repeat(3)}so run a drill.`;
  const lines = listBoardParts(toBoard({ ...NOT_READY, note }, {})).flatMap((part) =>
    formatAnswerPart(part, { isColored: false, width }).split('\n'),
  );
  const whyLines = lines.slice(lines.findIndex((line) => line.startsWith('    Why: ')));
  expect(whyLines.join(' ').replace(/ +/g, ' ')).toContain(note);
  expect(whyLines.filter((line) => line.length > width || !line.startsWith('    '))).toEqual([]);
});
