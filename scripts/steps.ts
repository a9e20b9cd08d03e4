import { readFileSync, writeFileSync } from 'node:fs';
import { APPLICATION_CHANGING_KINDS } from '../core/base/kinds.ts';
import { promoteOperation } from '../core/flows/promote.ts';
import { listSteps } from '../core/flows/registry.ts';
import type { StepDefinition } from '../core/runner/step-definition.ts';
import { resolvePackagePath } from '../infra/package-path.ts';
import { renderFlowDiagram } from './flow-diagram.ts';

const STEPS_PAGE = resolvePackagePath('docs/reference/steps.md');

const DIAGRAM_PLACE = /(?<=^<!-- npm run docs writes the rest of this section\. -->\n)[\s\S]*?(?=^### )/m;

const DOCUMENTED = [...new Map(APPLICATION_CHANGING_KINDS.flatMap(listSteps).map((step) => [step.id, step])).values()];

/** Steps with a `noSkipReason` whose function offers Skip in some pauses all the same (`canSkip`). */
const SKIPPABLE_PAUSES: Readonly<Record<string, string>> = {
  preflight: 'for a finding, Route 53 or an earlier wave',
  'promote-database': 'at [the gate](assessment.md#the-gate), or for clients of a replica’s source,',
  'await-sync': 'for the stores',
};

/** Returns the page with the definitions of today: a section for each step, in the order of the flows. People write the rest. */
export function stepsPage(page: string): string {
  const [head = '', ...sections] = page.split(/^(?=## )/m);
  const written = new Map(
    sections.map((section) => {
      const [, id = '', text = ''] = /^## (\S+)\n(?:>.*\n)*([\s\S]*)$/.exec(section) ?? [];
      return [id, text.trim()];
    }),
  );
  const made = DOCUMENTED.map((step) => `## ${step.id}\n${factsOf(step)}\n\n${written.get(step.id) ?? ''}`.trim());
  const intro = head
    .trim()
    .replace(/(?<=^\*\*Steps by title:\*\*)(?:\n.+)*/m, `\n${renderTitleIndex()}`)
    .replace(DIAGRAM_PLACE, `\n${renderFlowDiagram(promoteOperation.flow)}\n\n`);
  return `${[intro, ...made].join('\n\n')}\n`;
}

/** Returns links to the sections in the order of the steps' titles, because Slack shows a step's title and not its id. */
function renderTitleIndex(): string {
  return DOCUMENTED.map(({ id, title }) => `[${title}](#${id})`)
    .sort()
    .join(' ·\n');
}

function factsOf(step: StepDefinition): string {
  const kinds = APPLICATION_CHANGING_KINDS.filter((kind) => listSteps(kind).some(({ id }) => id === step.id));
  // The page's introduction has the rule that a drill's steps share.
  const followsDrillRule = kinds.join() === 'drill' && !step.skipNeedsSecondPerson && step.pauseTimeout_minutes === 1;
  const facts = [
    `**${step.title}** (${kinds.join(', ')}).`,
    followsDrillRule ? '' : skipOf(step),
    `[Rights](rights.md#muster-step-${step.id})`,
  ];
  return `> ${facts.filter(Boolean).join(' ')}`;
}

function skipOf(step: StepDefinition): string {
  const { afterCrash, isShown, noSkipReason, skipNeedsSecondPerson, pauseTimeout_minutes } = step;
  // A step that is called until it works never pauses.
  if (!isShown || afterCrash === 'call-again') return 'It has no buttons.';
  if (noSkipReason !== undefined) {
    const pauses = SKIPPABLE_PAUSES[step.id];
    return pauses === undefined ? 'It cannot be skipped.' : `Only a pause ${pauses} offers Skip.`;
  }
  // The page's introduction has the usual rule.
  const who = skipNeedsSecondPerson ? '' : 'Any approver may skip it.';
  return pauseTimeout_minutes === undefined
    ? who
    : `${who} Without an answer for ${pauseTimeout_minutes} min, the operation goes on.`.trim();
}

if (import.meta.main) {
  writeFileSync(STEPS_PAGE, stepsPage(readFileSync(STEPS_PAGE, 'utf8')));
  console.log('docs/reference/steps.md');
}
