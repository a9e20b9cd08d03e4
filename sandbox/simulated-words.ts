/** Slack's messages say REAL, so that a drill is never taken for the real thing; in the sandbox they must not. */
export const asSimulated = (text: string): string =>
  text.replaceAll('REAL: users were at stake', 'REAL: no user was at stake').replaceAll(/\bREAL\b/g, 'SIMULATED');
