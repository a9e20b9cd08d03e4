import { expect, test } from 'vitest';
import { NAME_PREFIX } from '../../../core/base/names.ts';
import { failCalls } from '../../../sandbox/world/api-faults.ts';
import { sampleLoad } from '../../../sandbox/world/capacity.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { getMove, waitUntil } from '../exits/failing-call.ts';
import { approve, press } from '../exits/steps.ts';
import type { ShapeWord } from '../stories/shape.ts';
import type { Story } from '../stories/story.ts';
import { readView } from '../views/views.ts';
import { failStandby, HOME, RECOVERY, REPORTS, STANDBY, tellAfterReport } from './reports.ts';

interface Outage {
  readonly words: readonly ShapeWord[];
  /** Returns what ends it. */
  readonly begin: (story: Story) => () => void;
  readonly userRegion: string;
}

function loseHome(story: Story): () => void {
  story.setHomeServes(false);
  return () => story.setHomeServes(true);
}

function failHome({ app }: Story): () => void {
  app.fail(HOME, { status: 503 });
  return () => app.fail(HOME, undefined);
}

const OUTAGES: Readonly<Record<string, Outage>> = {
  'home is lost': { words: ['record'], begin: loseHome, userRegion: HOME },
  'home is lost and DNS has moved the users': { words: ['record', 'failover'], begin: loseHome, userRegion: STANDBY },
  'home answers 503': { words: ['record'], begin: failHome, userRegion: HOME },
  'home fails and DNS has moved the users': { words: ['stop', 'armed'], begin: failHome, userRegion: STANDBY },
  'the read hangs': {
    words: ['record'],
    begin: ({ world }) =>
      failCalls(world, {
        how: 'hang',
        isHit: ({ caller, service }) =>
          caller.name === `${NAME_PREFIX}-watch` && /^(cloudwatch|rds|ecs|elastic|s3)/.test(service),
      }),
    userRegion: HOME,
  },
};

const typeAtTerminal = async ({ world }: Story, line: string): Promise<string> =>
  (await new TerminalUser(world, world.config.people['ana']?.aws?.[0] ?? '').type(line, { width: 500 })).out;

/** While users are down at home, a standby that would serve most of them must not look useless. */
async function expectNotReady(story: Story, isPartialRescue: boolean): Promise<void> {
  const words = isPartialRescue ? 'some requests will still fail' : 'NOT ready';
  for (const view of ['home', 'list', 'status'] as const) expect(await readView(story, view), view).toContain(words);
  expect(await readView(story, 'readiness')).toMatch(/NOT ready|NOT READY/);
  expect(await typeAtTerminal(story, 'status')).toMatch(new RegExp(`^shop .*${words}`, 'm'));
  expect(JSON.parse(await readView(story, 'json')).answer).toBe('not-ready');
}

/** The plan's own observations may speak against a move. A report alone must not. */
const OWN_OBJECTION = /proposes not to move.*(0 of \d+|fail alike|Users are served from us-west-2 already)/s;
const OWN_REFUSAL = /a planned move needs home and a replica that follows/;

/** Checks the dialog of the group, the requester's, and the approver's. */
async function expectWarnings(story: Story, warning: RegExp): Promise<void> {
  const group = await story.look('promote all');
  const requested = await story.look('promote shop');
  if (OWN_REFUSAL.test(requested)) return expect(group).toMatch(OWN_REFUSAL);
  expect(requested).toMatch(warning);
  if (OWN_OBJECTION.test(requested)) return expect(group).toContain('shop is left out');
  expect(group).toMatch(warning);

  await story.submit();
  const approver = story.world.person('U0BO');
  await approver.click('Approve ...');
  await story.wait(0.1);
  expect(approver.read(story.world.slack.workspace.views.top(approver.user) ?? expect.unreachable())).toMatch(warning);
}

/** Without home, only a sound standby without a database serves users. Other reports would repeat "home is lost". */
const isPlayed = (fault: string, { begin, userRegion }: Outage): boolean =>
  begin !== loseHome || userRegion === HOME || /table|bucket|S3/.test(fault);

const CELLS = Object.entries(REPORTS).flatMap(([fault, report]) =>
  Object.entries(OUTAGES)
    .filter(([, outage]) => isPlayed(fault, outage))
    .map(([situation, outage]) => [`${fault}, and ${situation}`, report, outage] as const),
);

test.each(CELLS)('the report stays if %s', async (_, report, outage) => {
  const failures = await tellAfterReport(report, outage.words, async (story) => {
    const reported_ms = story.now_ms();
    story.note('the reported fault lasts', 'trouble');
    const endOutage = outage.begin(story);
    await story.wait(report.end_minutes);
    expect(story.readUsers()).toEqual([expect.stringMatching(`^${outage.userRegion} `)]);
    await sampleLoad(story.world);
    const isDownAtHome = [loseHome, failHome].includes(outage.begin) && outage.userRegion === HOME;
    await expectNotReady(story, report.isPartial === true && isDownAtHome);
    await expectWarnings(story, report.warning);

    // The newest metrics still come from the outage.
    endOutage();
    await story.wait(11);
    expect(story.readSlack(reported_ms)).not.toMatch(RECOVERY);
    expect(await readView(story, 'readiness')).toMatch(/NOT ready|NOT READY/);
  });
  expect(failures).toEqual([]);
});

test('if home is lost during a planned move, the question about a forced one still warns of the report', async () => {
  const report = { shape: ['aurora'], ...failStandby({ status: 500 }) } as const;
  const failures = await tellAfterReport(report, ['record'], async (story, repair) => {
    repair();
    await story.ask('promote shop');
    loseHome(story);
    await approve(story);
    await waitUntil(story, () => getMove(story).rounds.at(-1)?.plan.forced, 10);
    await story.wait(0.5);
    expect(await press(story, 'Approve ...', 'U0BO')).toMatch(report.warning);
  });
  expect(failures).toEqual([]);
});
