import { readSync, writeSync } from 'node:fs';
import type { Outcome } from '../../simulator/lambda/execution-environment.ts';
import type { LogLevel } from '../../simulator/lambda/modules/inside.ts';

/** The argument of a function's process. */
export interface RuntimeSettings {
  readonly bundlePath: string;
  readonly clockPath: string;
  readonly httpsPort: number;
  readonly dnsPort: number;
  readonly regions: readonly string[];
  /** How many times as fast as this machine's core a vCPU of Lambda is. */
  readonly speed: number;
  readonly coreShare: number;
}

/** A region whose names hang, and whose addresses drop packets. */
export interface LostRegion {
  readonly region: string;
  readonly addresses: readonly string[];
}

/** What one invocation has used. The memory is the peak since the start of the process. */
export interface Usage {
  readonly cpu_ms: number;
  readonly peakMemory_mb: number;
  readonly peakDescriptors: number;
  readonly emfileErrors: number;
  readonly requests: number;
  readonly hangingLookups: number;
}

export interface InvokeCommand {
  readonly kind: 'invoke';
  readonly payload: string;
  readonly deadline_ms: number;
  readonly context: object;
}

export type Command =
  | InvokeCommand
  | { readonly kind: 'lose'; readonly lost: LostRegion }
  | { readonly kind: 'fire-timers' | 'report-usage' };

export type Report =
  | { readonly kind: 'ready'; readonly init_ms: number }
  | { readonly kind: 'log'; readonly level: LogLevel; readonly message: string }
  | { readonly kind: 'usage'; readonly usage: Usage }
  | { readonly kind: 'ended'; readonly usage: Usage; readonly outcome: Outcome; readonly at_ms: number };

/** The two sides share their times in a file, because a process that computes reads no messages. */
const CLOCK_OFFSETS = { world: 0, process: 8, nextTimer: 16 } as const;
const cell = new Float64Array(1);

export function readTime_ms(file: number, slot: keyof typeof CLOCK_OFFSETS): number {
  readSync(file, cell, 0, cell.byteLength, CLOCK_OFFSETS[slot]);
  return cell[0] ?? 0;
}

export function writeTime(file: number, slot: keyof typeof CLOCK_OFFSETS, time_ms: number): void {
  cell[0] = time_ms;
  writeSync(file, cell, 0, cell.byteLength, CLOCK_OFFSETS[slot]);
}

export const LOOPBACK = '127.0.0.1';
export const AWS_HOST_SUFFIX = '.aws.test';
export const DEFAULT_RESOLVER_LABEL = 'default';

/** All connections go to one port on loopback. Their source address stands for their simulated destination. */
export const getSourceForAddress = (address: string): string => address.replace(/^\d+/, '127');

export const getSourceForName = (name: string, regions: readonly string[]): string =>
  `127.255.255.${2 + regions.findIndex((region) => name.includes(region))}`;
