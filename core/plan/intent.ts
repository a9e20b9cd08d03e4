import { getMoveRules } from '../data/kinds.ts';
import type { Plan } from './plan.ts';

/** Where an application should be. An approval records it, so it does not depend on what the steps had to do. */
export interface Intent {
  /** Null if there is no database. */
  readonly writer: string | null;
  readonly users: string;
  readonly workers: string;
  readonly capacity: { readonly region: string; readonly services: Plan['capacity'] };
  /** The region that is left, and what must not work there. */
  readonly fenced: { readonly region: string; readonly parts: 'everything' | 'workers' };
}

export const deriveIntent = ({ from, to, forced, database, capacity }: Plan): Intent => ({
  writer: getMoveRules({ database }).decidingStep === 'promote-database' ? to : null,
  users: to,
  workers: to,
  capacity: { region: to, services: capacity },
  fenced: {
    region: from,
    parts: forced || getMoveRules({ database }).oldDatabaseAfterMove === 'stale' ? 'everything' : 'workers',
  },
});
