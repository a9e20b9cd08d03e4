import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadArtifacts } from '../cli/artifacts.ts';
import type { Config } from '../core/base/config/schema.ts';
import { requireWithinTemplateLimits } from '../infra/limits.ts';
import { createMusterApp } from '../infra/muster-app.ts';
import { formatDebugRuns, measureDebug } from './aged/debug.ts';
import { formatAged, measureAged } from './aged/measure.ts';
import { formatYear, measureYear } from './aged/year.ts';
import { type AuditLoad, measureAudit, UNRELATED_RECORDS } from './audit.ts';
import { buildFleet } from './fleet.ts';
import { type FleetRun, type FunctionLoad, runFleet } from './fleet-run.ts';
import { createLineFormatter } from './lines.ts';
import { formatLists, measureList } from './list.ts';

interface ScaleRow extends FleetRun {
  readonly applications: number;
  readonly template_bytes: number;
}

const COUNTS = [3, 30, 100];

const PARTS: Readonly<Record<string, () => Promise<readonly [figures: unknown, text: string]>>> = {
  fleet: () => measureEach(measureFleet).then((rows) => [rows, formatFleets(rows)]),
  audit: () => measureEach(measureAudit).then((rows) => [rows, formatAudits(rows)]),
  list: () => measureEach(measureList).then((rows) => [rows, formatLists(rows)]),
  aged: () => measureAged(20, 3 * 365).then((row) => [row, formatAged(row)]),
  debug: () => measureDebug(20, 3 * 365).then((runs) => [runs, formatDebugRuns(runs)]),
  year: () => measureYear(20).then((run) => [run, formatYear(run)]),
};

/** Runs the named parts, or else all. Returns undefined if a name is unknown. */
export async function runScale(names: readonly string[], isJson: boolean): Promise<string | undefined> {
  if (!names.every((name) => Object.hasOwn(PARTS, name))) return undefined;
  const figures: Record<string, unknown> = {};
  const texts: Record<string, string> = {};
  for (const [name, measure] of Object.entries(PARTS))
    if (names.length === 0 || names.includes(name)) [figures[name], texts[name]] = await measure();
  return isJson ? JSON.stringify(figures) : Object.values(texts).join('\n\n');
}

async function measureEach<Row>(
  measure: (count: number) => Promise<Row>,
): Promise<readonly (Row & { applications: number })[]> {
  const rows = [];
  for (const applications of COUNTS) rows.push({ ...(await measure(applications)), applications });
  return rows;
}

async function measureFleet(applications: number): Promise<ScaleRow> {
  const config = buildFleet(applications);
  const { world: _, ...run } = await runFleet(config);
  return { applications, template_bytes: await measureTemplate_bytes(config), ...run };
}

/** Returns the size of the stack Muster. Throws TemplateLimitError if AWS would refuse any stack. */
export async function measureTemplate_bytes(config: Config): Promise<number> {
  await loadArtifacts(config);
  const outdir = mkdtempSync(join(tmpdir(), 'muster-scale-'));
  try {
    const context = { 'aws:cdk:disable-asset-staging': true };
    const { app, muster } = createMusterApp(config, { outdir, stackTraces: false, treeMetadata: false, context });
    const assembly = app.synth();
    requireWithinTemplateLimits(assembly.stacks, config.deployment.resourcePrefix);
    return statSync(assembly.getStackArtifact(muster.artifactId).templateFullPath).size;
  } finally {
    rmSync(outdir, { recursive: true });
  }
}

function formatFleets(rows: readonly ScaleRow[]): string {
  const formatLine = createLineFormatter(rows);
  const formatPhase = (phase: 'quiet' | 'homeLost'): readonly string[] => [
    ...(rows.at(-1)?.[phase] ?? []).flatMap(({ name, limit_s }) => {
      const find = (row: ScaleRow): FunctionLoad | undefined => row[phase].find((load) => load.name === name);
      return [
        formatLine(`  ${name}: calls a run`, (row) => find(row)?.callsPerRun),
        formatLine(`  ${name}: longest run, s (limit ${limit_s})`, (row) => find(row)?.longest_s),
      ];
    }),
    formatLine('  throttled calls', (row) => row[phase].reduce((sum, load) => sum + load.throttledCalls, 0)),
  ];
  return [
    'Applications with Aurora, two ECS services, the strategy record and deployment.resourcePrefix.',
    'Simulated with seed 1. Times count waiting, and CPU time for each request according to the memory of its function.',
    '',
    formatLine('applications', (row) => row.applications),
    formatLine('template, bytes (limit 1,000,000)', (row) => row.template_bytes),
    'Both regions are well',
    ...formatPhase('quiet'),
    formatLine('  applications that the watch observed', (row) => row.observed),
    'Home is lost',
    ...formatPhase('homeLost'),
    formatLine('  outages that the watch found', (row) => row.outagesFound),
    formatLine('  the last of them after, s', (row) => row.lastFoundAfter_s),
    formatLine('  alerts in Slack after 4 minutes', (row) => row.alertsPosted),
  ].join('\n');
}

function formatAudits(rows: readonly AuditLoad[]): string {
  const formatLine = createLineFormatter(rows);
  return [
    `muster audit, in real time, beside ${UNRELATED_RECORDS.toLocaleString('en-US')} unrelated DNS records`,
    formatLine('  applications that it found ready', (audit) => audit.ready),
    formatLine('  calls', (audit) => audit.calls),
    formatLine('  throttled calls', (audit) => audit.throttledCalls),
    formatLine('  duration, s', (audit) => audit.took_s),
    formatLine('  peak memory, MB (target 500)', (audit) => audit.memory_mb),
  ].join('\n');
}
