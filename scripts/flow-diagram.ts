import type { FlowNode } from '../core/flows/flow.ts';

const LEGEND =
  'Read from top to bottom. The lines of a bracket run side by side, although one may wait for another. All end before the next number begins.\n' +
  'Muster passes over the steps that your application does not need, so Slack numbers the steps differently.';

/** Returns a flow's phases as a drawing in plain text, with the titles that Slack shows. */
export function renderFlowDiagram(flow: readonly FlowNode[]): string {
  const phases = flow.map(listBranches).filter((branches) => branches.length > 0);
  const lines = phases.flatMap((branches, phase) =>
    branches.map((branch, index) => {
      const number = index === 0 ? String(phase + 1) : '';
      return `${number.padStart(2)} ${chooseBracket(index, branches.length)} ${branch}`;
    }),
  );

  return [LEGEND, '', '```text', ...lines, '```'].join('\n');
}

/** Returns one line for each branch of a node that people see. */
function listBranches(node: FlowNode): readonly string[] {
  switch (node.kind) {
    case 'warm':
      return [];
    case 'approval':
      return ['The approvers decide'];
    case 'step':
      return node.step.isShown ? [`${node.step.title} (${node.step.id})`] : [];
    case 'together':
      return node.branches.map((branch) => branch.flatMap(listBranches).join(' ──> ')).filter(Boolean);
  }
}

function chooseBracket(index: number, count: number): string {
  if (count === 1) return '───';
  if (index === 0) return '─┬─';
  return index === count - 1 ? ' └─' : ' ├─';
}
