import { printText } from '../client/layout.ts';
import { type ModalValues, promptForModal } from '../client/modal.ts';
import type { Terminal } from '../client/terminal.ts';
import { withSlashCommand } from '../core/base/slash-command.ts';
import type { ModalView } from '../core/wording/block-kit.ts';
import { isChecking } from '../sandbox/rehearsal/seen.ts';
import { asSimulated, markTyped } from '../sandbox/simulated-words.ts';
import type { World } from '../sandbox/world/world.ts';
import { interactiveElements } from '../simulator/slack/blocks.ts';
import { stringOf, wordsOf } from '../simulator/slack/json.ts';
import type { Message, View } from '../simulator/slack/model.ts';
import type { Person } from '../simulator/slack/person.ts';
import { openTerminal } from './remote.ts';

const HELP = `Slack of the sandbox, in this terminal. Type what you would type there, such as /dr status.
  1, 2, ...           press that button        as NAME       act as another person
  lose REGION, wake REGION                     Enter         read what is new
  quit, or Ctrl-D, ends the sandbox`;

interface Button {
  readonly label: string;
  readonly action: string;
  readonly message: Message;
}

/** Runs the REPL of `muster sandbox --talk`, in which the user acts in the simulated Slack as any configured person. */
export async function runRepl(world: World): Promise<void> {
  const terminal = openTerminal('sandbox');
  const slackIdsByPerson = new Map(Object.entries(world.config.people).map(([id, { slack }]) => [id, slack[0] ?? '']));
  let [[personId, slackUserId] = ['', '']] = slackIdsByPerson;
  const printedByTs = new Map<string, string>();
  let buttons: readonly Button[] = [];
  printText(withSlashCommand(HELP, world.config.slack.command));
  for (;;) {
    const person = world.person(slackUserId);
    buttons = printNewMessages(person, printedByTs, buttons);
    const line = (await terminal.prompt(`\n${personId}> `))?.trim();
    if (line === undefined || line === 'quit') return terminal.close();
    const [commandWord = '', ...inputArgs] = line.split(' ');
    const requestedUserId = slackIdsByPerson.get(inputArgs[0] ?? '');
    try {
      if (commandWord === 'as' && requestedUserId !== undefined)
        [personId, slackUserId] = [inputArgs[0] ?? '', requestedUserId];
      else if (commandWord === 'as') printText(`There are ${[...slackIdsByPerson.keys()].join(', ')}.`);
      else if (commandWord === 'lose') world.lose(inputArgs[0] ?? '');
      else if (commandWord === 'wake') world.wake(inputArgs[0] ?? '');
      else if (line !== '') await runInput(person, line, buttons, terminal, (message) => !printedByTs.has(message.ts));
    } catch (error) {
      // The simulated Slack throws for an action that is not available, such as a removed button. Print why and go on.
      printText(error instanceof Error ? error.message : String(error));
    }
  }
}

async function runInput(
  person: Person,
  line: string,
  buttons: readonly Button[],
  terminal: Terminal,
  isUnprintedMessage: (message: Message) => boolean,
): Promise<void> {
  const button = buttons[Number(line) - 1];
  if (button === undefined && /^\d+$/.test(line))
    return printText(`There is no button ${line}: Enter shows what is new.`);
  const isButtonMessage = ({ ts }: Message): boolean => ts === button?.message.ts;
  const response =
    button === undefined
      ? await person.type(markTyped(line))
      : await person.click(button.action, { in: isButtonMessage, timeout_s: 5 });
  if (response.kind === 'error') printText(asSimulated(response.text));
  if (response.kind === 'modal') await answerModal(person, await waitForLoadedModal(person, response.view), terminal);
  if (response.kind !== 'nothing') return;
  // Wait up to a minute for a late reply, because Muster probes a lost home for half a minute before it answers.
  printText('...');
  const delayedModal = await Promise.race([
    person.waitForModal('', { timeout_s: 60 }),
    person.waitForMessage(isUnprintedMessage, { timeout_s: 60 }).then(() => undefined),
  ]).catch(() => undefined);
  if (delayedModal !== undefined) await answerModal(person, await waitForLoadedModal(person, delayedModal), terminal);
}

/** Waits until a dialog, which opens empty, has its buttons. Falls back to the current dialog if none appear. */
const waitForLoadedModal = (person: Person, emptyModal: View): Promise<View> =>
  person.waitForModal(/\] \[[^\]]+\]$/, { timeout_s: 20 }).catch(() => person.waitForModal().catch(() => emptyModal));

async function answerModal(person: Person, view: View, terminal: Terminal): Promise<void> {
  const show = (text: string): void => printText(asSimulated(text));
  show(person.read(view));
  if (isChecking(view)) {
    const planModal = await person
      .waitForModal((candidate) => !isChecking(candidate), { timeout_s: 60 })
      .catch(() => undefined);
    return planModal === undefined ? person.dismiss() : answerModal(person, planModal, terminal);
  }
  if (view.content['submit'] === undefined) return person.dismiss();

  const showChosenPlan = async (chosen: ModalValues): Promise<void> => {
    for (const [field, value] of Object.entries(chosen)) await person.fill(field, value);
    show(person.read(await person.waitForModal(({ hash }) => hash !== view.hash, { timeout_s: 20 }).catch(() => view)));
  };
  // The cast is safe, because Muster itself built this view.
  const values = await promptForModal(view.content as unknown as ModalView, { ...terminal, show }, {}, showChosenPlan);
  if (values === undefined) return person.dismiss();
  for (const [field, value] of Object.entries(values)) if (value !== '') await person.fill(field, markTyped(value));
  const response = await person.submit();
  if (response.kind === 'errors') return answerModal(person, await person.waitForModal(), terminal);
  if (response.text !== '') show(response.text);
}

/**
 * Prints the new and changed messages, with the first lines of an edited one. Returns the buttons that a person can
 * press now.
 */
function printNewMessages(
  person: Person,
  printedByTs: Map<string, string>,
  previousButtons: readonly Button[],
): readonly Button[] {
  const messages = person.messages();
  for (const message of messages) {
    const text = asSimulated(person.read(message));
    const printedText = printedByTs.get(message.ts);
    if (printedText === text) continue;
    printedByTs.set(message.ts, text);
    const indent = message.thread_ts === undefined ? '' : '  ';
    const visibleText = printedText === undefined ? text : (text.split('\n----')[0] ?? text);
    printText(`\n${indent}${visibleText.replaceAll('\n', `\n${indent}`)}`);
  }
  const buttons = messages.flatMap((message) =>
    message.blocks.flatMap(interactiveElements).flatMap((element) => {
      const action = stringOf(element, 'action_id');
      return element['type'] === 'button' && action !== undefined
        ? [{ label: wordsOf(element['text']), action, message }]
        : [];
    }),
  );
  const newestButtons = buttons.slice(-9);
  const formatButtons = (buttonList: readonly Button[]): string =>
    buttonList.map(({ label }, index) => `${index + 1} ${label}`).join('   ');
  if (newestButtons.length > 0 && formatButtons(newestButtons) !== formatButtons(previousButtons))
    printText(`\nButtons: ${formatButtons(newestButtons)}`);
  return newestButtons;
}
