/** Attributes that the reader controls, not the server: whether a thread or a long text is open. */
const READERS = ['open', 'aria-expanded'];

/**
 * Updates an element's content to match the given HTML. It reuses existing nodes, which preserves the focus, typed text
 * and scroll positions.
 */
export function morph(element: Element, html: string): void {
  const template = document.createElement('template');
  template.innerHTML = html;
  morphChildren(element, template.content);
}

function morphChildren(old: Node, wanted: Node): void {
  let next = old.firstChild;
  for (const child of [...wanted.childNodes]) {
    let same = next;
    while (same !== null && !isSame(same, child)) same = same.nextSibling;
    if (same === null) {
      old.insertBefore(child, next);
      continue;
    }
    while (next !== same) next = removed(next);
    next = same.nextSibling;
    morphNode(same, child);
  }
  while (next !== null) next = removed(next);
}

function removed(node: ChildNode | null): ChildNode | null {
  const next = node?.nextSibling ?? null;
  node?.remove();
  return next;
}

/** A button never becomes another one, because a person may be about to press it. */
function isSame(a: Node, b: Node): boolean {
  if (!(a instanceof Element) || !(b instanceof Element)) return a.nodeType === b.nodeType;
  return a.tagName === b.tagName && keyOf(a) === keyOf(b);
}

const keyOf = (element: Element): string =>
  element.id || (element.getAttribute('data-action') ?? element.getAttribute('data-break') ?? '');

function morphNode(old: Node, wanted: Node): void {
  if (!(old instanceof Element) || !(wanted instanceof Element)) {
    if (old.nodeValue !== wanted.nodeValue) old.nodeValue = wanted.nodeValue;
    return;
  }
  for (const { name } of [...old.attributes])
    if (!wanted.hasAttribute(name) && !READERS.includes(name)) old.removeAttribute(name);
  for (const { name, value } of wanted.attributes) {
    if (old.getAttribute(name) === value || READERS.includes(name)) continue;
    old.setAttribute(name, value);
    // The attribute alone has no effect once a person has chosen an option.
    if (old instanceof HTMLOptionElement && name === 'selected') old.selected = true;
  }
  morphChildren(old, wanted);
}
