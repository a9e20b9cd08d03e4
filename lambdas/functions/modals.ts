import { findingModals } from '../features/findings/modals.ts';
import { groupModals } from '../features/groups/request.ts';
import { reminderModals } from '../features/reminders/modals.ts';
import type { FeatureModal } from '../slack/commands/modals.ts';

const FEATURE_MODALS = [reminderModals, findingModals, groupModals];

/** Returns the feature's dialog for the name of a button or a dialog. Undefined if no feature has one. */
export const findFeatureModal = (name: string): FeatureModal | undefined =>
  FEATURE_MODALS.map((lookup) => lookup(name)).find((modal) => modal !== undefined);
