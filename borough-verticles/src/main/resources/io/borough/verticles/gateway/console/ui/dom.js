// Builds elements. Every text becomes a text node, so nothing that a user has stored can be markup.
import { nameText } from '../text/bytes.js';
import { localTime } from '../text/format.js';

const HANDLERS = ['onclick', 'onsubmit', 'oninput', 'onchange', 'onclose'];
let fields = 0;

/** Returns an HTML element. Attributes and children that are null, undefined or false are left out. */
export function h(tag, attributes = {}, ...children) {
  return filled(document.createElement(tag), attributes, children);
}

/** Returns an SVG element, like `h`. */
export function svg(tag, attributes = {}, ...children) {
  return filled(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
}

function isGiven(value) {
  return value !== null && value !== undefined && value !== false;
}

function filled(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes).filter(([, each]) => isGiven(each))) {
    if (HANDLERS.includes(name)) {
      element[name] = value;
    } else {
      element.setAttribute(name, value === true ? '' : value);
    }
  }
  element.append(...children.flat(Infinity).filter(isGiven));
  return element;
}

export function fill(element, ...children) {
  element.replaceChildren(...children.flat(Infinity).filter(isGiven));
}

/** Moves the focus to an element if it is inside, so that it is not lost when the content is replaced. */
export function keepFocus(element) {
  if (element.contains(document.activeElement)) {
    element.tabIndex = -1;
    element.focus();
  }
}

/** Gives an element new content like `fill`, but keeps the nodes that it can, and so the focus and the selection. */
export function update(element, ...children) {
  adopt(element, h('div', {}, children));
}

function adopt(element, model) {
  const wanted = [...model.childNodes];
  wanted.forEach((node, i) => {
    const present = element.childNodes[i];
    if (!present) {
      element.append(node);
    } else if (present.nodeName !== node.nodeName || present.dataset?.key !== node.dataset?.key) {
      present.replaceWith(node);
    } else if (node.nodeType !== Node.TEXT_NODE) {
      adoptAttributes(present, node);
      adopt(present, node);
    } else if (present.data !== node.data) {
      present.data = node.data;
    }
  });
  [...element.childNodes].slice(wanted.length).forEach(node => node.remove());
}

function adoptAttributes(element, model) {
  element.getAttributeNames().filter(name => !model.hasAttribute(name)).forEach(name => element.removeAttribute(name));
  [...model.attributes].filter(({ name, value }) => element.getAttribute(name) !== value)
    .forEach(({ name, value }) => element.setAttribute(name, value));
  HANDLERS.forEach(name => { element[name] = model[name]; });
}

/** Returns the title of a page, which gets the focus when the page is shown. */
export function heading(...children) {
  return h('h1', { tabindex: -1 }, children);
}

export function card(title, ...children) {
  return h('section', { class: 'card' }, title && h('h2', {}, title), children);
}

export function link(href, ...children) {
  return h('a', { href }, children);
}

/** Returns a user's text, such as a name, set apart from the words around it. */
export function name(text) {
  return h('bdi', { class: 'name' }, nameText(text));
}

/** Returns a short word in a colour: `good`, `warning`, `critical` or `plain`. */
export function badge(tone, text) {
  return h('span', { class: `badge ${tone}` }, text);
}

export function hint(...children) {
  return h('p', { class: 'hint' }, children);
}

export function time(iso) {
  return iso && h('time', { datetime: iso, title: iso }, localTime(iso));
}

/** Returns a control below its label. */
export function field(label, control, help) {
  control.id ||= `field-${++fields}`;
  const described = help && h('p', { class: 'hint', id: `${control.id}-help` }, help);
  if (described) {
    control.setAttribute('aria-describedby', described.id);
  }
  return h('div', { class: 'field' }, h('label', { for: control.id }, label), control, described);
}

/** Returns a field for exact text, which the browser neither corrects nor remembers. */
export function textInput(attributes, tag = 'input') {
  return h(tag, { autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...attributes });
}

/** Returns a form that stays on its page. */
export function form(attributes, submit, ...children) {
  const onsubmit = event => {
    event.preventDefault();
    submit();
  };
  return h('form', { ...attributes, onsubmit }, children);
}

/** Returns a list of terms with their values. A term without a value is left out. */
export function facts(pairs) {
  return h('dl', { class: 'facts' }, pairs.filter(([, value]) => isGiven(value))
    .map(([term, value]) => h('div', {}, h('dt', {}, term), h('dd', {}, value))));
}

/** Returns links of which one leads to what is shown. Each is `[label, href, isCurrent]`. */
export function tabs(label, links, kind = 'tabs') {
  return h('nav', { class: kind, 'aria-label': label },
    links.map(([text, href, isCurrent], i) =>
      h('a', { href, id: kind === 'choices' && `choice-${i}`, 'aria-current': isCurrent && 'page' }, text)));
}
