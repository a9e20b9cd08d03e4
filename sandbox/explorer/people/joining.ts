import { withPendingPlan } from '../../../core/approvals/rounds.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { formatRepeatCommand } from '../../../core/plan/requests.ts';
import type { View } from '../../../simulator/slack/model.ts';
import type { Person } from '../../../simulator/slack/person.ts';
import { isInTime } from '../../rehearsal/actions.ts';
import { confirms, isLoaded } from '../../rehearsal/seen.ts';

/**
 * Plays an approver who overlooks the open request and requests the same operation, with the alert's button or else the
 * command. Returns the resulting approval dialog, or undefined if a different dialog opens.
 */
export async function askForSame(person: Person, operation: Operation): Promise<View | undefined> {
  const { plan } = withPendingPlan(operation);
  const action = operation.request.group && plan.kind === 'promote' ? 'modal:open-group' : `modal:open-${plan.kind}`;
  const isPressed = plan.drill === undefined && (await isInTime(person.click(action, { timeout_s: 1 })));
  if (!isPressed) await person.type(formatRepeatCommand(plan));
  const view = await person.waitForModal(isLoaded, { timeout_s: 60 });
  const metadata = String(view.content['private_metadata']);
  const isOfOperation = [operation.id, operation.request.group?.id].some((id) => id && metadata.includes(id));
  return confirms('approve')(view) && isOfOperation ? view : undefined;
}
