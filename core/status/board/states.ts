/** The states of an application on the board, worst first. A sign never stands without its title. */
export const BOARD_STATES = {
  'two-writers': { sign: ':rotating_light:', title: 'Two writers' },
  down: { sign: ':rotating_light:', title: 'Down' },
  failing: { sign: ':rotating_light:', title: 'Failing for some' },
  alert: { sign: ':rotating_light:', title: 'Open alert' },
  'may-be-down': { sign: ':grey_question:', title: 'May be down' },
  waiting: { sign: ':warning:', title: 'Waits for people' },
  attention: { sign: ':warning:', title: 'Needs attention' },
  unknown: { sign: ':grey_question:', title: 'Users unknown' },
  running: { sign: '⏳', title: 'Under way' },
  'not-ready': { sign: ':warning:', title: 'NOT ready' },
  unproven: { sign: ':grey_question:', title: 'Not known to be ready' },
  away: { sign: ':warning:', title: 'In the standby' },
  'drill-due': { sign: '⏳', title: 'Drill due' },
  ready: { sign: ':white_check_mark:', title: 'Ready' },
} as const;
export type BoardState = keyof typeof BOARD_STATES;

const WORST_FIRST = Object.keys(BOARD_STATES);

export const getStateRank = (state: BoardState): number => WORST_FIRST.indexOf(state);

export const isAsBadAs = (state: BoardState, limit: BoardState): boolean => getStateRank(state) <= getStateRank(limit);

/** Returns whether the application is at home and ready, with no known fault. */
export const isQuiet = (state: BoardState): boolean => !isAsBadAs(state, 'away');
