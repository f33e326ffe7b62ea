const SVG = 'http://www.w3.org/2000/svg';

/** Creates an element; children are elements or text. */
export function make(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children);
  return element;
}

/** Creates an icon from the symbols in index.html. Screen readers skip it, as the text beside it says the same. */
export function icon(name) {
  const svg = document.createElementNS(SVG, 'svg');
  svg.setAttribute('class', 'icon');
  svg.setAttribute('aria-hidden', 'true');
  const use = document.createElementNS(SVG, 'use');
  use.setAttribute('href', `#${name}`);
  svg.append(use);
  return svg;
}

/** Changes an icon that icon() has created. */
export function setIcon(svg, name) {
  const use = svg.firstElementChild;
  if (use.getAttribute('href') !== `#${name}`) use.setAttribute('href', `#${name}`);
}

/** Sets the text only if it differs, so that selected text and screen readers aren't disturbed. */
export function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/** Sets an attribute, or removes it if the value is null, undefined or false. */
export function setAttribute(element, name, value) {
  if (value === null || value === undefined || value === false) element.removeAttribute(name);
  else if (element.getAttribute(name) !== String(value)) element.setAttribute(name, String(value));
}

/**
 * Creates, updates, sorts and removes the children of `parent` so that they match `items`. Elements are reused for
 * items with the same key, so that focus, open details and animations are preserved.
 */
export function sync(parent, items, key, create, update) {
  const kept = new Map();
  const wanted = new Set(items.map(key));
  for (const child of [...parent.children]) {
    if (wanted.has(child.dataset.key)) kept.set(child.dataset.key, child);
    else child.remove();
  }
  const focused = document.activeElement;
  let cursor = parent.firstElementChild;
  for (const item of items) {
    const id = key(item);
    let element = kept.get(id);
    if (!element) {
      element = create(item);
      element.dataset.key = id;
    }
    update(element, item);
    if (element === cursor) cursor = cursor.nextElementSibling;
    else parent.insertBefore(element, cursor);
  }
  // An element loses the focus when it is moved.
  if (focused !== document.activeElement) focused.focus({ preventScroll: true });
}

/** Returns the elements inside `element` that have a data-part attribute, by its value. */
export function parts(element) {
  element.parts ??= Object.fromEntries([...element.querySelectorAll('[data-part]')].map((e) => [e.dataset.part, e]));
  return element.parts;
}

/** Groups items by key. The groups are in the order in which their keys first occur. */
export function groupBy(items, key) {
  const groups = new Map();
  for (const item of items) {
    const id = key(item);
    if (!groups.has(id)) groups.set(id, []);
    groups.get(id).push(item);
  }
  return groups;
}
