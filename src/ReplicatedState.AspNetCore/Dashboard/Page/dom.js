// Builds the page's elements. Strings always become text, never markup.

export const byId = id => document.getElementById(id);

export const html = (tag, attributes, ...children) => fill(document.createElement(tag), attributes, children);

export const svg = (tag, attributes, ...children) =>
  fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children.filter(Boolean));
  return element;
}

/** Sets the content of an element. What is unchanged stays, and so do the focus and selected text. */
export function show(id, ...children) {
  update(byId(id), html('div', {}, ...children));
}

function update(shown, wanted) {
  const children = [...wanted.childNodes];
  children.forEach((child, i) => {
    const present = shown.childNodes[i];
    if (!present) shown.append(child);
    else if (present.cloneNode().isEqualNode(child.cloneNode())) update(present, child);
    else present.replaceWith(child);
  });
  while (shown.childNodes.length > children.length) shown.lastChild.remove();
}

/** Sets the options of a list, and keeps the choice if it is still among them. */
export function showOptions(id, names, chosen = byId(id).value) {
  show(id, ...names.map(name => html('option', { value: name }, name)));
  if (names.includes(chosen) && byId(id).value !== chosen) byId(id).value = chosen;
}
