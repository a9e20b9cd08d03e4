import type { World } from '../../world/world.ts';
import { Book } from './book.ts';
import type { Allowance, Happening, RuleName } from './rule.ts';
import { RULES } from './rules.ts';

/** A rule that did not hold, and when. */
interface Violation {
  readonly at_ms: number;
  readonly rule: RuleName;
  readonly says: string;
}

export interface Watcher {
  /** Returns the broken rules as sentences with the virtual time, oldest first. Empty if every rule has held up to now. */
  violations(): readonly string[];
  /** Returns the violations as structured data. */
  list(): readonly Violation[];
  /** Returns the allowances that a scenario did not need. An unused allowance could hide another fault later. */
  unused(): readonly Allowance[];
}

/** More of the same say nothing more. */
const MOST = 100;

/**
 * Checks every AWS call, ledger change and message against each rule in `rules.ts` as it happens. The watcher changes
 * nothing and uses no random numbers, so it does not affect the run.
 */
export function watchInvariants(world: World, allowances: readonly Allowance[] = []): Watcher {
  const book = new Book(world);
  const judges = RULES.map(({ name, begin }) => ({ rule: name, judge: begin({ world, book }) }));
  const violations: Violation[] = [];
  const used = new Set<Allowance>();
  const happen = (happened: Happening): void => {
    for (const { rule, judge } of judges) {
      for (const says of judge(happened)) {
        const allowed = allowances.find((one) => one.rule === rule && one.says.test(says));
        if (allowed !== undefined) used.add(allowed);
        else if (violations.length < MOST) violations.push({ at_ms: world.clock.now_ms(), rule, says });
      }
    }
  };
  world.onArrival.push((at) => happen({ what: 'arrival', at }));
  world.onEffect.push((at) => happen({ what: 'effect', at }));
  world.onLedger.push((change) => {
    book.note(change);
    happen({ what: 'ledger', change });
  });
  world.slack.workspace.onChange((change) => {
    if (change.kind === 'message') happen({ what: 'message', message: change.message });
    const view = change.kind === 'view' ? world.slack.workspace.views.top(change.user) : undefined;
    if (view !== undefined) happen({ what: 'view', view });
  });
  return {
    violations: () => violations.map(sentence),
    list: () => violations,
    unused: () => allowances.filter((one) => !used.has(one)),
  };
}

const sentence = ({ at_ms, rule, says }: Violation): string => `${new Date(at_ms).toISOString()} ${rule}: ${says}`;
