import { getHostToResolve } from '../../../core/aws/alias.ts';
import { isMove } from '../../../core/plan/plan.ts';
import { firstServedWrite, outage } from '../../application/user.ts';
import type { World } from '../../world/world.ts';
import { NOTHING, type Rule } from './rule.ts';

/** Users are asked every second, resolvers every few seconds, and the figures are whole seconds. */
const ROUNDED_S = 5;

/** "About" is an estimate from one observation a minute, and may err on either side. */
const ABOUT_S = 75;

export const outageIsTrue: Rule = {
  name: 'outage-is-true',
  says: 'a report claims no longer an outage than users had where it says "at least", and no shorter one where it says "at most"',
  begin: ({ world, book }) => {
    const began_ms = world.clock.now_ms();
    return (happened) => {
      if (happened.what !== 'ledger') return NOTHING;
      const stream = happened.change.keys['stream']?.S ?? '';
      const newest = book.entries(stream).at(-1)?.event;
      const said = newest?.type === 'operation-ended' ? newest.data.report?.outage : undefined;
      const name = book.events(stream, 'operation-drafted')[0]?.event.data.application;
      const application = world.applications.find((one) => one.name === name);
      if (said == null || application === undefined) return NOTHING;
      const { noticing_s = 0, deciding_s, approval_s, muster_s, until, bound } = said;
      const said_s = noticing_s + deciding_s + approval_s + muster_s;
      const last_ms = lastEnd_ms(world, application.name, stream) ?? began_ms;
      const before = last_ms < Date.parse(said.since) ? last_ms : began_ms;
      // An upper bound covers the outage that it names and all since the approval, not one that was over before.
      const approvedAt = book.events(stream, 'approval-decided').at(-1)?.event.at ?? said.since;
      const endedAfter_ms = bound === 'at-most' ? Math.min(Date.parse(approvedAt), Date.parse(said.since)) : before;
      const spans = trueOutages_s(world, application, { after_ms: before, until_ms: Date.parse(until) }, endedAfter_ms);
      const [least, most] = [Math.min(...spans), Math.max(...spans)];
      const truth = `users could not write for ${least} to ${most} s`;
      if (bound === 'at-most') return most > said_s + ROUNDED_S ? [`"at most ${said_s} s", and ${truth}`] : NOTHING;
      return said_s > most + (bound === 'seen' ? ABOUT_S : ROUNDED_S)
        ? [`"${bound} ${said_s} s", and ${truth}`]
        : NOTHING;
    };
  },
};

/** When the last move before this one succeeded. What users went through until then is in its own report. */
const lastEnd_ms = (world: World, application: string, stream: string): number | undefined =>
  world
    .operationIds()
    .filter((id) => world.streams.op(id) !== stream)
    .flatMap((id) => world.operation(id) ?? [])
    .flatMap((one) =>
      one.application === application && one.ended?.outcome === 'succeeded' && isMove(one.plan)
        ? Date.parse(one.ended.at)
        : [],
    )
    .toSorted((a, b) => b - a)[0];

/** In all, for the users behind each resolver, once the application has served its first write. */
function trueOutages_s(
  world: World,
  { application, config: { traffic, verify } }: World['applications'][number],
  { after_ms, until_ms }: { readonly after_ms: number; readonly until_ms: number },
  endedAfter_ms: number,
): readonly number[] {
  const user = { application, host: getHostToResolve({ traffic, verify }), resolve: world.route53.resolverAnswer };
  return verify.resolvers.map((resolver) => {
    const served = firstServedWrite(user, { resolver, after_ms, until_ms });
    return served === undefined
      ? 0
      : outage(user, { resolver, after_ms: served.at_ms, until_ms }, endedAfter_ms).total_s;
  });
}
