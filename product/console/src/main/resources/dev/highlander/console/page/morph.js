// Updates the DOM in place to match a newly rendered tree, so that unchanged elements keep their focus.

export function morph(old, next) {
  if (old.nodeType !== next.nodeType || old.nodeName !== next.nodeName || old.dataset?.key !== next.dataset?.key) {
    old.replaceWith(next);
    return;
  }
  if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== next.data) old.data = next.data;
    return;
  }
  if (old.nodeName === 'DETAILS') next.open = old.open; // the user's choice
  for (const { name } of [...old.attributes]) if (!next.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of next.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  // The text of an age is set by a timer, so the new tree lacks it.
  if (!next.dataset?.since) children(old, [...next.childNodes]);
}

/** Updates an element's children. A child with a data-key is matched by that key, at any position. */
export function children(parent, nodes) {
  const next = nodes.filter(Boolean);
  const keys = new Set(next.map((node) => node.dataset?.key));
  // Removed first, so that the nodes after them need not move, which would drop the focus.
  for (const node of [...parent.childNodes]) if (node.dataset?.key && !keys.has(node.dataset.key)) node.remove();
  const keyed = new Map([...parent.childNodes].filter((node) => node.dataset?.key).map((node) => [node.dataset.key, node]));
  next.forEach((node, index) => {
    const there = parent.childNodes[index];
    const same = keyed.get(node.dataset?.key) ?? (there?.dataset?.key ? undefined : there);
    if (!same) {
      parent.insertBefore(node, there ?? null);
      return;
    }
    keyed.delete(node.dataset?.key);
    if (same !== there) parent.insertBefore(same, there ?? null);
    morph(same, node);
  });
  while (parent.childNodes.length > next.length) parent.lastChild.remove();
}
