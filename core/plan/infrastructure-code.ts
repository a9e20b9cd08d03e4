import type { ApplicationConfig } from '../base/config/schema.ts';

/** A variable of the infrastructure code whose value depends on where the application is active. */
export interface CodeVariable {
  readonly name: string;
  /** The variable's value before the move. */
  readonly oldValue: string;
  /** The value that the variable needs after the move. */
  readonly newValue: string;
}

/**
 * Returns the variables that the infrastructure code needs while the application is active in `region`. Leaves out
 * those with the same value on both sides. Pure.
 */
export function listChangingCodeVariables(app: ApplicationConfig, region: string): readonly CodeVariable[] {
  const isHome = region === app.home;
  return Object.entries(app.infrastructureCode?.variables ?? {}).flatMap(([name, { home, standby }]) => {
    if (home === standby) return [];
    return [isHome ? { name, oldValue: standby, newValue: home } : { name, oldValue: home, newValue: standby }];
  });
}

export const formatCodeVariables = (variables: readonly CodeVariable[]): string =>
  variables.map(({ name, oldValue, newValue }) => `${name}: ${oldValue} → ${newValue}`).join('; ');
