import { expect, test } from 'vitest';
import { failMoveCalls } from '../../../sandbox/explorer/faults/failing-database-call.ts';
import { Team } from '../../../sandbox/explorer/people/team.ts';
import { isWaitingForPeople } from '../../../sandbox/explorer/rules/rule.ts';
import { tellStory } from '../stories/story.ts';
import {
  AT_HOME,
  AURORA,
  breakHome,
  FAILOVER,
  getMove,
  IN_STANDBY,
  listOffers,
  loseHome,
  promoteInto,
  REPLICA,
  SWITCHOVER,
  waitForOutcome,
  waitUntil,
} from './failing-call.ts';
import { approve, press } from './steps.ts';

const CALLS = [
  { call: 'a planned switchover', config: AURORA, offer: 'abort' },
  { call: 'a rescue’s switchover', config: AURORA, outage: breakHome, action: SWITCHOVER, offer: 'failover' },
  { call: 'a failover', config: AURORA, outage: loseHome, action: FAILOVER, offer: 'detach' },
  { call: 'a detach', config: AURORA, outage: loseHome, isFallback: true, offer: 'retry' },
  { call: 'a planned promotion', config: REPLICA, offer: 'abort' },
  { call: 'a forced promotion', config: REPLICA, outage: loseHome, offer: 'retry' },
];

test.each(CALLS.flatMap((row) => (['500', 'throttle', 'hang'] as const).map((how) => ({ ...row, how }))))(
  '$call that meets only $how offers $offer within five minutes, and that works',
  async ({ config, outage, action, isFallback, offer, how }) => {
    const broken = await tellStory(config, async (story) => {
      await outage?.(story);
      const heal = await promoteInto(story, failMoveCalls(how, action));
      if (isFallback) {
        await waitUntil(story, () => isWaitingForPeople(getMove(story)), 5);
        await approve(story);
        expect(getMove(story).plan.database.method).toBe('detach');
      }

      await waitUntil(story, () => isWaitingForPeople(getMove(story)), 5);
      await story.wait(0.25);
      expect(listOffers(story).slice(isFallback ? 1 : 0)).toEqual(action === undefined ? [] : [offer]);

      if (offer === 'abort') {
        expect(story.readSlack()).toMatch(/(Cause at .*:|What changed:\*) AWS does not accept the \w+, but [^.]*Abort/);
        await press(story, 'modal:abort');
        await story.submit();
      } else if (offer === 'retry') {
        await new Team(story, {}).decide(getMove(story), 'retry');
        await waitUntil(story, () => getMove(story).steps.get('promote-database')?.retryCount, 1);
        heal();
      } else await approve(story);

      expect(await waitForOutcome(story, 20)).toBe(offer === 'abort' ? 'aborted' : 'succeeded');
      await waitUntil(story, () => story.readUsers().join() === (offer === 'abort' ? AT_HOME : IN_STANDBY).join(), 4);
    });
    expect(broken).toEqual([]);
  },
);
