import { expect } from 'vitest';
import { KIND_TRAITS } from '../../../core/base/kinds.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { buildReportSections, type ReportSection } from '../../../core/report/sections.ts';
import { formatReportSummary } from '../../../core/report/summary-message.ts';
import { DETAILS_ACTION } from '../../../core/slack/messages/end-summary.ts';
import { replaceSlackDatesWithUtc } from '../../../core/wording/text.ts';
import { runningOperation } from '../../../sandbox/rehearsal/actions.ts';
import { readOperationReport } from '../../../sandbox/rehearsal/operation-report.ts';
import { offers } from '../../../sandbox/rehearsal/seen.ts';
import { listUserRegions } from '../../../sandbox/rehearsal/user-regions.ts';
import { findFollower } from '../../../sandbox/world/kinds/databases.ts';
import type { World } from '../../../sandbox/world/world.ts';
import type { Stage } from '../world.ts';

/** What people read during one operation. */
export interface Chapter {
  readonly title: string;
  /** The state of the simulated world, against which a reviewer reads the texts. */
  readonly truth: string;
  readonly texts: readonly string[];
}

/** Values that differ as soon as Muster makes one more call. Other tests compare measured figures with the world. */
const MASKS: readonly (readonly [RegExp, string])[] = [
  [/\d{8}-\d{4,6}(-[0-9a-z]+)?/g, '<id>'],
  [/(?<=-)\d{17}\b|(?<=--file-last-written )\d+/g, '<time>'],
  [/(?<!-)\b[0-9a-f]{12,64}\b(?!:|\.\w)/g, '<hash>'],
  [/(\d{4}-\d\d-\d\d[ T]|\b)\d\d:\d\d(:\d\d)?(\.\d+Z| UTC)?/g, '<time>'],
  [/(\b\d+ to )?\b\d[\d.]* (ms|s|min|h)\b( \d+ (s|min)\b)?/g, '<duration>'],
  [/\b\d:\d\d\b/g, '<duration>'],
  [/(?<=Version of Muster \| ).*/g, '<version>'],
  [/198\.18\.[\d.]+(, 198\.18\.[\d.]+)*/g, '<gateway addresses>'],
  [/ +$/gm, ''],
];
const maskVaryingValues = (text: string): string =>
  MASKS.reduce((masked, [pattern, mask]) => masked.replace(pattern, mask), text);

function describeWorld(world: World): string {
  const [app] = world.applications;
  if (app === undefined) throw new Error('the world has no application');
  return `writer: ${app.writerRegion() ?? 'none'}; follower: ${findFollower(app, world) ?? 'none'}; users are sent to: ${listUserRegions(world, app).join(' and ')}`;
}

function formatSection({ id, title, content }: ReportSection): string {
  if (content.kind === 'instructions')
    return [`--- Report: ${title}`, ...content.steps.map(({ text }) => text)].join('\n');
  const lines =
    content.kind === 'list'
      ? content.items
      : content.rows.map((row) => (id === 'timeline' ? [row[1], ...row.slice(3)] : row).join(' | '));
  // Parallel steps begin, and change their resources, in any order.
  const isSorted = id === 'timeline' || id === 'drift';
  return [`--- Report: ${title}${isSorted ? ', sorted by name' : ''}`, ...(isSorted ? lines.toSorted() : lines)].join(
    '\n',
  );
}

/** Plays one operation to its end, and returns its dialogs, requests, end and report. */
export async function recordChapter(
  { world, config, play, pass }: Stage,
  title: string,
  playOperation: () => Promise<Operation | undefined>,
): Promise<Chapter> {
  const { workspace } = world.slack;
  const reader = world.person(Object.values(config.people)[0]?.slack[0] ?? '');
  const before = describeWorld(world);
  const oldMessages = new Set(reader.messages().map(({ ts }) => ts));
  /** The last version of each dialog, and the first request of each round. */
  const shown = new Map<string, string>();
  const stopRecording = workspace.onChange((change) => {
    const view = change.kind === 'view' ? workspace.views.top(change.user) : undefined;
    if (view !== undefined) shown.set(view.id, `--- Dialog\n${reader.read({ ...view, draft: {} })}`);
    if (change.kind === 'message' && change.message.ephemeralFor !== undefined)
      shown.set(change.message.ts, `--- Answer\n${reader.read(change.message)}`);
    if (change.kind !== 'message' || !offers('modal:decline')(change.message)) return;
    const round = `round ${runningOperation(world)?.rounds.length}`;
    if (!shown.has(round)) shown.set(round, `--- Request, ${round}\n${reader.read(change.message)}`);
  });
  const { id = '' } = (await playOperation()) ?? {};
  const after = describeWorld(world);
  await pass(15);
  stopRecording();
  const operation = world.operation(id);
  if (operation?.ended === undefined) throw new Error(`${title}: no operation has ended\n${reader.screen()}`);
  const ends = reader
    .messages()
    .filter(
      (message) =>
        !oldMessages.has(message.ts) &&
        (offers(DETAILS_ACTION)(message) || KIND_TRAITS[operation.plan.kind].isInternal),
    );
  const report = readOperationReport(world, operation);
  const readDetails = async (): Promise<string> => {
    await reader.click(DETAILS_ACTION);
    const view = await reader.waitForModal(id);
    await reader.dismiss();
    return `--- Details\n${reader.read(view)}`;
  };
  const texts = [
    ...shown.values(),
    ...ends.map(
      (message) => `--- End${message.thread_ts === undefined ? '' : ', as a reply'}\n${reader.read(message)}`,
    ),
    ...(ends.some(offers(DETAILS_ACTION)) ? [await play(readDetails)] : []),
    `--- /dr report\n${replaceSlackDatesWithUtc(formatReportSummary(report, operation, undefined))}`,
    ...buildReportSections(report)
      .filter((section) => !['record', 'sign-off'].includes(section.id))
      .map(formatSection),
  ];
  return { title, truth: `World before: ${before}\nWorld after:  ${after}`, texts: texts.map(maskVaryingValues) };
}

/** Compares the chapters with a committed file of this folder. */
export async function expectTranscript(name: string, story: string, chapters: readonly Chapter[]): Promise<void> {
  const parts = chapters.flatMap(({ title, truth, texts }, index) => [
    `======== ${title} ========\n${truth}`,
    ...[...new Set(texts)].map((text) =>
      chapters[index - 1]?.texts.includes(text) ? `${text.split('\n')[0]}: as above` : text,
    ),
  ]);
  const file = [`Generated by \`npm run generate\`. Do not edit.\n${story}`, ...parts]
    .join('\n\n')
    .replaceAll(': as above\n\n---', ': as above\n---');
  await expect(`${file}\n`, 'run `npm run wording`, and read what changes').toMatchFileSnapshot(
    `${import.meta.dirname}/${name}.txt`,
  );
}
