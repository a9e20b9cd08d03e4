import type { ApplicationConfig } from '../base/config/schema.ts';
import { mayMove } from '../base/mode.ts';
import type { Operation } from '../operation/operation.ts';
import { formatList, quoteText } from '../wording/block-kit.ts';
import { findMoveJobs, findMoveWithJobs, mayJobsWait } from './move-jobs.ts';
import { listRedriveAdvice } from './wording.ts';

/** Jobs wait in the region that the application has left, or Muster does not know that none do. */
export interface JobsFollowUp {
  readonly kind: 'jobs';
  readonly operation: string;
  readonly region: string;
  /** Plain sentences on what people must do. Empty if Muster needs no help. */
  readonly tasks: readonly string[];
  /** How to redrive dead letters. Unlike `tasks`, these have commands, and must not be quoted. */
  readonly redrives: readonly string[];
}

export function listJobsFollowUps(
  endedNewestFirst: readonly Operation[],
  deployedApp: ApplicationConfig | undefined,
): readonly JobsFollowUp[] {
  const move = findMoveWithJobs(endedNewestFirst);
  const jobs = move && findMoveJobs(move, deployedApp);
  if (move === undefined || !mayJobsWait(jobs)) return [];

  const open = jobs.queues.filter(({ note }) => note?.state !== 'followed');
  const unsent = open.flatMap(({ isListed, queue }) => (isListed && mayMove(deployedApp) ? [] : queue));
  const fix = mayMove(deployedApp) ? 'Add the line that readiness gives to queues' : 'Set mode: move';
  const tasks = [
    ...open.flatMap(({ note }) => (note?.state === 'blocked' ? note.words : [])).slice(0, 2),
    ...(unsent.length === 0
      ? []
      : [
          `${fix} in muster.yaml, and deploy. Until then, jobs in ${formatList(unsent, 3)} stay in ${jobs.from}, and by default expire after 4 days.`,
        ]),
  ];
  return [
    { kind: 'jobs', operation: move.id, region: jobs.from, tasks, redrives: listRedriveAdvice(jobs).slice(0, 2) },
  ];
}

/** Returns what people must do, for Slack. Empty if Muster needs no help. */
export const listJobsInstructions = ({ tasks, redrives }: JobsFollowUp): readonly string[] => [
  ...tasks.map((task) => quoteText(task, 600)),
  ...redrives,
];
