/**
 * Replaces REAL with SIMULATED in a message. Muster writes REAL to distinguish an incident from a drill, which would
 * mislead in the sandbox.
 */
export const asSimulated = (text: string): string =>
  text.replaceAll('REAL: users were at stake', 'REAL: no user was at stake').replaceAll(/\bREAL\b/g, 'SIMULATED');
