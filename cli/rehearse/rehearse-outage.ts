import { parseArgs } from 'node:util';
import { createProgressLine } from '../../client/layout.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { SIDES, type Side } from '../../core/base/side.ts';
import { playRun } from '../../sandbox/explorer/play.ts';
import { buildOutageRun } from '../../sandbox/outages/play.ts';
import { buildRow, type OutageRow } from '../../sandbox/outages/row.ts';
import { listMoments } from '../../sandbox/outages/timeline.ts';
import { withoutModes } from '../../sandbox/world/modes.ts';
import { OUTAGE_MINUTES, PAST_OUTAGES, type PastOutage } from '../../sandbox/world/past-outages.ts';
import { AS_CONFIGURED } from '../../sandbox/world/seed.ts';
import { chooseApplication, loadSimulatedConfig, parseSeed, printIgnoredModes } from '../simulated.ts';
import { printHelp, runWithUsageErrors, UsageError } from '../usage.ts';
import { loadWithDirectTransport } from './explore-pool.ts';
import {
  formatOutageTimeline,
  formatTableHead,
  formatTableNotes,
  formatTableRow,
  listNoteSentences,
  listRemarks,
} from './outage-text.ts';

const USAGE = `usage: muster rehearse --outage NAME|all [--hits home|standby] [--asleep] [--config FILE] [--app NAME] [--seed N] [--json]

  Plays ${OUTAGE_MINUTES} minutes of a past outage of AWS in your region, and shows the downtime with and without a move.
  --outage NAME  all, or one of these with its timeline:
${PAST_OUTAGES.map(({ name, title }) => `                 ${name}  ${title}`).join('\n')}
  --hits SIDE    the region that fails: home (default) or standby
  --asleep       people do nothing
  --config FILE  the configuration to play (default: muster.yaml here, else the example)
  --app NAME     which of your applications (default: the first)
  --seed N       draws the durations; the same seed gives the same result (default 1)
  --json         print one JSON object and nothing else

exit status: 0 every rule was met, 1 a rule was broken, 2 wrong usage`;

const OPTIONS = {
  outage: { type: 'string' },
  hits: { type: 'string' },
  asleep: { type: 'boolean' },
  config: { type: 'string' },
  app: { type: 'string' },
  seed: { type: 'string' },
  json: { type: 'boolean' },
} as const;

export const hasOutageFlag = (args: readonly string[]): boolean =>
  args.some((arg) => /^--(outage|hits|asleep)(=|$)/.test(arg));

function chooseOutages(input: string | undefined): readonly PastOutage[] {
  if (input === undefined) throw new UsageError('--hits and --asleep go with --outage, such as --outage all');
  const chosen = PAST_OUTAGES.filter(({ name }) => input === 'all' || input === name || input === `outage-${name}`);
  if (chosen.length > 0) return chosen;
  throw new UsageError(
    `--outage takes all or one of ${PAST_OUTAGES.map(({ name }) => name).join(', ')}, not '${input}'`,
  );
}

function parseSide(input = 'home'): Side {
  const side = SIDES.find((one) => one === input);
  if (side === undefined) throw new UsageError(`--hits takes home or standby, not '${input}'`);
  return side;
}

function refuseOtherPlays(args: readonly string[]): void {
  for (const [flag = ''] of args.map((arg) => arg.split('='))) {
    if (['--scenario', '--explore', '--tell', '--shrink'].includes(flag))
      throw new UsageError(`choose one of --outage and ${flag}`);
    if (['--all', '--group'].includes(flag))
      throw new UsageError(`--outage plays one application, so use --app NAME in place of ${flag}`);
  }
}

/** Implements `muster rehearse --outage`. */
export const rehearseOutageCommand = (args: readonly string[]): Promise<number> =>
  runWithUsageErrors('rehearse --outage', USAGE, async () => {
    if (args.includes('--help') || args.includes('-h')) {
      printHelp(USAGE);
      return 0;
    }
    refuseOtherPlays(args);
    const { values } = parseArgs({ args: [...args], options: OPTIONS });
    const [outages, hits, seed] = [chooseOutages(values.outage), parseSide(values.hits), parseSeed(values.seed)];
    const written = await loadSimulatedConfig(values.config);
    const application = chooseApplication(written, values.app);
    printIgnoredModes(written, [application]);
    const config = withoutModes(written);
    const app = config.applications[application] as ApplicationConfig;
    const circumstances = {
      application,
      app,
      hits,
      isAsleep: values.asleep === true,
    };

    // Every other application would add its watch to the CPU time of each play.
    const { groups: _, ...ungrouped } = config;
    const target = { config: { ...ungrouped, applications: { [application]: app } }, application, isOwn: true };
    const progress = createProgressLine(process.stderr);
    const rows: OutageRow[] = [];
    for (const outage of outages) {
      progress.show(`Playing ${outage.name} (${rows.length + 1} of ${outages.length}): ${outage.title}`);
      const run = buildOutageRun(outage, circumstances, seed);
      const played = await playRun(target, run, loadWithDirectTransport, AS_CONFIGURED).finally(() =>
        progress.show(''),
      );
      const row = buildRow(outage, circumstances, played);
      rows.push(row);
      if (values.json) continue;
      if (outages.length === 1) console.log(formatOutageTimeline(outage, listMoments(played)));
      if (rows.length === 1) console.log(formatTableHead(circumstances, outages.length));
      console.log(formatTableRow(circumstances, row));
    }
    const [note, remarks] = [listNoteSentences(rows).join(' '), listRemarks(config, circumstances)];
    console.log(
      values.json
        ? JSON.stringify({ application, hits, note, remarks, outages: rows })
        : formatTableNotes(config, circumstances, rows),
    );
    return rows.some(({ broken }) => broken.length > 0) ? 1 : 0;
  });
