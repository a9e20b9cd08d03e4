import { getMoveRules } from '../data/kinds.ts';
import type { Plan } from './plan.ts';

/**
 * The regions in which an application's parts should run. It is recorded at the approval, so it does not depend on
 * which steps ran.
 */
export interface Intent {
  /** The region of the database writer. Null if there is no database. */
  readonly writer: string | null;
  readonly users: string;
  readonly workers: string;
  readonly capacity: { readonly region: string; readonly services: Plan['capacity'] };
  /** The source region, and the parts that must stay stopped there. */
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
