import type { MessageUpdate } from '../messages.ts';
import { morph } from './morph.ts';

let newest: Element | undefined;
/** The scroll position after the last update. If it has changed, the reader has scrolled to another message. */
let left_px = 0;

/** The reader has done something, and waits for the next message, wherever they have scrolled. */
let isAwaited = false;

export function followNextMessage(): void {
  isAwaited = true;
}

const measureTop_px = (log: Element, message: Element | undefined): number =>
  (message ?? log).getBoundingClientRect().top - log.getBoundingClientRect().top;

/**
 * Renders the channel's messages in the order of their timestamps. Replies appear below the first message of their
 * thread. Returns the new message that the reader has waited for, if there is one.
 */
export function showMessages(log: Element, messages: readonly MessageUpdate[], isWhole: boolean): Element | undefined {
  const isAtEnd = log.scrollHeight - log.scrollTop - log.clientHeight < 60;
  const isFollowing = isAtEnd || Math.abs(measureTop_px(log, newest) - left_px) < 2;
  if (isWhole) {
    const kept = new Set(messages.map(({ ts }) => ts));
    for (const shown of log.querySelectorAll('[data-ts]'))
      if (!kept.has(shown.getAttribute('data-ts') ?? '')) shown.remove();
  }

  let answer: Element | undefined;
  for (const message of messages) {
    const { ts, thread, isLoud, isClosing } = message;
    if (thread !== undefined) put(threadOf(log, thread), `reply-${ts}`, message);
    const added = thread === undefined || isLoud === true ? put(log, `message-${ts}`, message) : undefined;
    if (added === undefined) continue;

    // The reply that closes an operation only notifies people. They want to read the result.
    newest = (isClosing && document.getElementById(`message-${thread}`)) || added;
    if (isAwaited || (isClosing && !isWhole) || answer !== undefined) answer = newest;
  }

  if (answer !== undefined) {
    isAwaited = false;
    // On a phone, the page itself may be scrolled away from the channel.
    log.scrollIntoView({ block: 'nearest' });
  }
  if (isFollowing || answer !== undefined) showNewest(log);
  return answer;
}

/** The newest message is read from its beginning, however long it is. */
export function showNewest(log: Element): void {
  log.scrollTop += measureTop_px(log, newest);
  left_px = measureTop_px(log, newest);
}

/** Scrolls to a message and marks it. Returns false if the reader cannot see such a message. */
export function showLinkedMessage(log: Element, ts: string): boolean {
  const message = document.getElementById(`message-${ts}`) ?? document.getElementById(`reply-${ts}`);
  if (message === null) return false;

  message.closest('details')?.setAttribute('open', '');
  log.querySelector('.linked')?.classList.remove('linked');
  message.classList.add('linked');
  log.scrollIntoView({ block: 'nearest' });
  log.scrollTop += measureTop_px(log, message);
  return true;
}

/** Returns the message if it is new, and no later one is shown. */
function put(place: Element, id: string, { ts, html }: MessageUpdate): Element | undefined {
  const known = document.getElementById(id);
  if (html === undefined) known?.remove();
  const article = known ?? document.createElement('article');
  if (html === undefined) return undefined;
  morph(article, html);
  if (known !== null) return undefined;
  article.id = id;
  article.setAttribute('data-ts', ts);
  // An old ephemeral message arrives again when the reader changes back to its person.
  let earlier = place.lastElementChild;
  while (earlier !== null && Number(earlier.getAttribute('data-ts')) > Number(ts))
    earlier = earlier.previousElementSibling;
  if (earlier === null) place.prepend(article);
  else earlier.after(article);
  const summary = place.firstElementChild;
  const replies = place.childElementCount - 1;
  if (summary?.tagName === 'SUMMARY') summary.textContent = replies === 1 ? '1 reply' : `${replies} replies`;
  return article === place.lastElementChild ? article : undefined;
}

function threadOf(log: Element, ts: string): Element {
  const id = `thread-${ts}`;
  const known = document.getElementById(id);
  if (known !== null) return known;
  const thread = document.createElement('details');
  thread.id = id;
  thread.setAttribute('data-ts', ts);
  thread.append(document.createElement('summary'));
  const first = document.getElementById(`message-${ts}`);
  if (first === null) log.append(thread);
  else first.after(thread);
  return thread;
}
