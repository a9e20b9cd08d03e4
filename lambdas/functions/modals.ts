import { findGroupModal } from '../groups/submit.ts';
import { findReminderModal } from '../reminders/modals.ts';
import { findDetailsModal } from '../report/details/modals.ts';
import { findFindingModal } from '../report/findings/modals.ts';
import type { FeatureModal } from '../slack/commands/modals.ts';

const FEATURE_MODAL_LOOKUPS = [findReminderModal, findFindingModal, findGroupModal, findDetailsModal];

/** Returns the feature's dialog for the name of a button or a dialog. Undefined if no feature has one. */
export const findFeatureModal = (name: string): FeatureModal | undefined =>
  FEATURE_MODAL_LOOKUPS.map((lookup) => lookup(name)).find((modal) => modal !== undefined);
