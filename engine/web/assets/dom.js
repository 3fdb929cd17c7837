// Updates the page in place, so that focus, selection, scroll positions and typed text survive.

export function element(tag, className, textContent = '') {
  return Object.assign(document.createElement(tag), { className, textContent });
}

export function saveFile(name, blob) {
  const href = URL.createObjectURL(blob);
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** Attributes that the user or a script sets, and that the server does not know. */
const KEPT_ATTRIBUTES = ['open', 'novalidate', 'aria-invalid', 'aria-disabled'];

/** A button that now opens another form is a new button: it must not inherit the focus. */
const identity = (node) => `${node.nodeName} ${node.id} ${node.dataset?.form}`;

function updateNode(node, wanted) {
  if (node.isEqualNode(wanted)) return;
  if (node.nodeType !== Node.ELEMENT_NODE) {
    node.nodeValue = wanted.nodeValue;
    return;
  }
  if (node.hasAttribute('data-keep') && wanted.hasAttribute('data-keep')) return;
  for (const name of node.getAttributeNames()) {
    if (!KEPT_ATTRIBUTES.includes(name) && !wanted.hasAttribute(name)) node.removeAttribute(name);
  }
  for (const { name, value } of wanted.attributes) {
    if (node.getAttribute(name) !== value) node.setAttribute(name, value);
  }
  updateChildren(node, wanted);
}

function updateChildren(parent, wanted) {
  const old = [...parent.childNodes];
  let next = 0;
  for (const child of [...wanted.childNodes]) {
    // Only a node with an ID is searched for; the nodes before it are gone.
    const at = child.id ? old.findIndex((node, index) => index >= next && node.id === child.id) : next;
    if (old[at] && identity(old[at]) === identity(child)) {
      while (next < at) old[next++].remove();
      updateNode(old[next++], child);
    } else {
      parent.insertBefore(child, old[next] ?? null);
    }
  }
  for (const node of old.slice(next)) node.remove();
}

/** Makes the children of `parent` match `html`. The content of elements with data-keep belongs to scripts. */
export function morph(parent, html) {
  updateChildren(parent, Object.assign(document.createElement('template'), { innerHTML: html }).content);
}
