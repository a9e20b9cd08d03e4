import { join } from 'node:path';
import { ROOT } from '../contract/sources.ts';
import type { Account } from './account.ts';

export interface Trial {
  /** The first stage copies the example into it. */
  readonly folder: string;
  readonly account: Account;
  readonly zoneId: string;
  /** Runs a program in the folder. Returns its output, or throws if it exits with another status. */
  readonly execute: (status: number, ...command: readonly [string, ...string[]]) => Promise<string>;
}

export type Stage = (trial: Trial) => Promise<void>;
export type Stages = Readonly<Record<string, Stage>>;

export interface Example {
  /** They play in this order, on one account. The first creates the example. */
  readonly stages: Stages;
  /** They play at the same time, because Terraform mostly waits while it destroys. */
  readonly lastStages: Stages;
}

export const MUSTER = [process.execPath, join(ROOT, 'cli/muster.ts')] as const;
