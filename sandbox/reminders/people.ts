import { addDays, toLocalTime } from '../../core/base/calendar.ts';
import type { ReminderAction } from '../../core/reminders/ids.ts';
import type { Random } from '../../simulator/random.ts';
import { interactiveElements } from '../../simulator/slack/blocks.ts';
import { stringOf } from '../../simulator/slack/json.ts';
import type { Message } from '../../simulator/slack/model.ts';
import type { Person } from '../../simulator/slack/person.ts';
import { isLoaded } from '../rehearsal/seen.ts';
import type { World } from '../world/world.ts';
import { applicationOf, type Told } from './reminder.ts';

/** A person's reaction to a reminder. */
export interface Act {
  readonly at: string;
  readonly by: string;
  readonly application: string;
  readonly did: ReminderAction | 'nothing';
  /** The text that the person saw afterwards. */
  readonly saw: string;
}

interface Reading {
  readonly world: World;
  readonly random: Random;
  readonly message: Message;
  readonly of: Told;
}

/** How often people do what, of a hundred. */
const HABITS: readonly (readonly [ReminderAction | 'nothing', number])[] = [
  ['nothing', 40],
  ['start', 25],
  ['schedule', 12],
  ['snooze', 13],
  ['pass', 10],
];

/** Answers a reminder as the mentioned person, within the hour. The reaction is drawn from `HABITS`. */
export async function answerReminder({ world, random, message, of }: Reading): Promise<readonly Act[]> {
  const { application, to } = of;
  const [user] = to;
  const did = drawn(random);
  if (user === undefined) return [];
  await world.clock.sleep(random.between(60, 3_000) * 1000);
  const done = (saw: string): readonly Act[] => [
    { at: new Date(world.clock.now_ms()).toISOString(), by: user, application, did, saw },
  ];
  if (did === 'nothing') return done('');
  const person = world.person(user);
  const block = message.blocks.find((one) => one['type'] === 'actions' && applicationOf(one) === application);
  const element =
    block && interactiveElements(block).find((one) => stringOf(one, 'action_id') === `modal:reminder-${did}`);
  if (block === undefined || element === undefined) return done('no such button');
  await world.client.act({ user, blockId: stringOf(block, 'block_id') ?? '', element }, message);
  return done(await inDialog(world, person, did, random));
}

function drawn(random: Random): ReminderAction | 'nothing' {
  let left = random.next() * 100;
  for (const [habit, share] of HABITS) {
    left -= share;
    if (left < 0) return habit;
  }
  return 'nothing';
}

/** Fills and submits the dialog that the button opened; answers what the person saw last. */
async function inDialog(world: World, person: Person, did: ReminderAction, random: Random): Promise<string> {
  const { day } = toLocalTime(world.clock.now_ms(), world.config.drills.timeZone);
  const view = await person.waitForModal(isLoaded, { timeout_s: 60 });
  if (view.content['submit'] === undefined) {
    await person.dismiss();
    return person.read(view);
  }
  if (did === 'schedule') await person.fill('day', addDays(day, Math.ceil(random.next() * 12)));
  if (did === 'snooze') await person.fill('days', random.next() < 0.5 ? '1 day' : '1 week');
  if (did === 'snooze' || did === 'start') await person.fill('reason', did === 'start' ? 'it is due' : 'on holiday');
  const seen = await person.submit();
  if (did === 'start') await untilQuiet(world);
  return seen.kind === 'closed' ? 'done' : seen.text;
}

/** While a rehearsal runs, the applications move again. */
async function untilQuiet({ clock, stepFunctions, deployment, touch }: World): Promise<void> {
  do {
    touch();
    await clock.sleep(1_000);
  } while (stepFunctions.executions(deployment.region).some(({ status }) => status === 'RUNNING'));
}
