import { id, plain, words } from './composition.ts';
import { ACTION_ELEMENTS, INPUT_ELEMENTS } from './elements.ts';
import { isObject, type Json, objectOf, objectsOf, stringOf } from './json.ts';
import {
  anything,
  boolean,
  both,
  complaintsOf,
  list,
  type Report,
  type Rule,
  type Rules,
  shape,
  string,
  tagged,
  unless,
} from './schema.ts';

/** Blocks and their limits: https://docs.slack.dev/reference/block-kit/blocks */

export type Surface = 'message' | 'update' | 'modal' | 'home';

const type = anything;
const any: Rules = { block_id: id };

const section = both(
  shape(
    { type },
    {
      ...any,
      text: words(3000),
      fields: list(words(2000), { min: 1, max: 10 }),
      expand: boolean,
      accessory: tagged(ACTION_ELEMENTS),
    },
  ),
  unless((b) => b['text'] !== undefined || b['fields'] !== undefined, 'must define either text or fields'),
);

const KNOWN: Readonly<Record<string, Rule>> = {
  section,
  header: shape({ type, text: plain(150) }, any),
  divider: shape({ type }, any),
  context: shape({ type, elements: list(words(3000), { min: 1, max: 10 }) }, any),
  actions: shape({ type, elements: list(tagged(ACTION_ELEMENTS), { min: 1, max: 25 }) }, any),
  input: shape(
    { type, label: plain(2000), element: tagged(INPUT_ELEMENTS) },
    { ...any, hint: plain(2000), optional: boolean, dispatch_action: boolean },
  ),
};

/** Types that Slack documents and the sandbox does not support. It refuses them, so that no test passes with them. */
const UNKNOWN_HERE = [
  'alert',
  'call',
  'card',
  'carousel',
  'container',
  'context_actions',
  'data_table',
  'file',
  'image',
  'markdown',
  'plan',
  'rich_text',
  'table',
  'task_card',
  'video',
];
const notSimulated: Rule = (value, at, report) => {
  const what = isObject(value) ? String(value['type']) : 'this';
  report(`NotImplemented: the sandbox does not simulate the block type ${what}`, `${at}/type`);
};

/** Returns the validation errors for the blocks of a message or view. Empty if Slack would accept them. */
export function complaintsOfBlocks(blocks: unknown, surface: Surface, at: string): string[] {
  const refused = Object.fromEntries(UNKNOWN_HERE.map((name) => [name, notSimulated]));
  const max = surface === 'message' || surface === 'update' ? 50 : 100;
  const rule = both(list(tagged({ ...refused, ...KNOWN }), { max }), together);
  return complaintsOf(rule, blocks, at);
}

/** Rules that span several blocks. */
const together: Rule = (value, at, report) => {
  if (!Array.isArray(value)) return;
  const blocks = value.filter(isObject);
  uniqueBlockIds(blocks, at, report);
  for (const [index, block] of blocks.entries()) uniqueActionIds(block, `${at}/${index}`, report);
  const focused = blocks.flatMap(interactiveElements).filter((e) => e['focus_on_load'] === true);
  if (focused.length > 1) report('only one element can have focus_on_load', at);
};

function uniqueBlockIds(blocks: readonly Json[], at: string, report: Report): void {
  const seen = new Set<string>();
  for (const [index, block] of blocks.entries()) {
    const blockId = stringOf(block, 'block_id');
    if (blockId === undefined) continue;
    if (seen.has(blockId)) report(`block_id already exists: ${blockId}`, `${at}/${index}/block_id`);
    seen.add(blockId);
  }
}

function uniqueActionIds(block: Json, at: string, report: Report): void {
  const seen = new Set<string>();
  for (const element of interactiveElements(block)) {
    const actionId = stringOf(element, 'action_id');
    if (actionId === undefined) continue;
    if (seen.has(actionId)) report(`action_id already exists: ${actionId}`, at);
    seen.add(actionId);
  }
}

/** Elements that can carry an action id, wherever in the block they sit. */
export function interactiveElements(block: Json): readonly Json[] {
  if (block['type'] === 'actions') return objectsOf(block, 'elements');
  const element = objectOf(block, block['type'] === 'input' ? 'element' : 'accessory');
  return element === undefined ? [] : [element];
}

const viewCommon: Rules = {
  private_metadata: string({ max: 3000 }),
  callback_id: string({ max: 255 }),
  external_id: string({ max: 255 }),
};
const modal = shape(
  { type, title: plain(24), blocks: anything },
  {
    ...viewCommon,
    close: plain(24),
    submit: plain(24),
    clear_on_close: boolean,
    notify_on_close: boolean,
    submit_disabled: boolean,
  },
);
const home = shape({ type, blocks: anything }, viewCommon);

/** Returns the validation errors for a modal or a Home tab: https://docs.slack.dev/reference/views */
export function complaintsOfView(view: unknown, kind: 'modal' | 'home'): string[] {
  const complaints = complaintsOf(tagged({ [kind]: kind === 'modal' ? modal : home }), view, '/view');
  if (!isObject(view)) return complaints;
  complaints.push(...(view['blocks'] === undefined ? [] : complaintsOfBlocks(view['blocks'], kind, '/view/blocks')));
  const asks = objectsOf(view, 'blocks').some((block) => block['type'] === 'input');
  if (kind === 'modal' && asks && view['submit'] === undefined) {
    complaints.push('missing required field: submit [json-pointer:/view]');
  }
  return complaints;
}
