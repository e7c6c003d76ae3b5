// Shows bytes as text, JSON or hex.
import {
  fromBase64, hexDump, indented, isPlainText, jsonProblem, keyText, readable, toHex, visible, visibleLines,
} from '../text/bytes.js';
import { address } from '../ui/address.js';
import { h, tabs } from '../ui/dom.js';

/** The most bytes that a page shows of a value. */
export const WINDOW_BYTES = 4_096;
export const FORMATS = new Map([['text', 'Text'], ['json', 'JSON'], ['hex', 'Hex']]);

/** Returns the format that suits bytes. Those that were cut may end, or begin, within a character or a token. */
export function formatOf(bytes, isWhole) {
  const text = readable(bytes);
  if (/^\s*[{[]/.test(text) && (isWhole ? !jsonProblem(text) : beginsAsJson(text))) {
    return 'json';
  }
  const isText = isWhole ? isPlainText(bytes.filter(byte => byte !== 13))
    : bytes.every(byte => byte >= 32 || [9, 10, 13].includes(byte)) && text.split('\\x').length <= 7;
  return isText ? 'text' : 'hex';
}

/** Returns whether a text that was cut has one value at most between its marks of JSON, so that indenting is safe. */
function beginsAsJson(text) {
  const parts = text.replace(/"(?:[^"\\]|\\.)*(?:"|\\?$)/gs, '0').split(/[{}[\],:]/).map(part => part.trim());
  return /^\S*$/.test(parts.pop()) && parts.every(part => part === '' || !jsonProblem(part));
}

/** Returns a key in base64 as its text. */
export function keyName(key) {
  return h('bdi', { class: 'name' }, keyText(fromBase64(key)));
}

/** Returns the declared value or table to which a key in base64 belongs by its form, or null. */
export function declarationOf(key) {
  const [, name, slash] = /^:([\w.-]{1,64})(\/|$)/.exec(atob(key)) ?? [];
  return name ? { name, isTable: slash === '/' } : null;
}

/** Returns a key as an actor knows it: a value's name, or a row's decoded key. Any other key is shown as stored. */
export function stateKey({ key, rowKey }, namesTable) {
  const declared = declarationOf(key);
  if (!declared || (declared.isTable && rowKey === undefined)) {
    return keyName(key);
  }
  const row = declared.isTable && visible(rowKey);
  return h('bdi', { class: 'name' }, !row ? declared.name : namesTable ? `${declared.name}[${row}]` : row);
}

/** Returns the links that choose a format for the page. */
export function formatChoices(page, current, withAutomatic) {
  const formats = [...(withAutomatic ? [[undefined, 'Automatic']] : []), ...FORMATS];
  return tabs('Format of values', formats.map(([format, label]) =>
    [label, address(page.path, { ...page.query, as: format }), format === current]), 'choices');
}

/** Returns bytes as a block, which the keyboard can scroll. */
export function valueBlock(bytes, format, offset = 0, label = 'Value') {
  const text = format === 'hex' ? hexDump(bytes, offset)
    : visibleLines(format === 'json' ? indented(readable(bytes)) : readable(bytes));
  return h('pre', { class: `value ${format}`, tabindex: 0, role: 'group', 'aria-label': label }, text);
}

/** Returns the beginning of a value for a table. */
export function preview({ value, size }, chosen) {
  const isWhole = value.length === size;
  const format = chosen ?? formatOf(value, isWhole);
  const text = format === 'hex' ? toHex(value)
    : chosen === 'json' && formatOf(value, isWhole) === 'json' ? visibleLines(indented(readable(value)))
      : visible(readable(value));
  return size === 0 ? h('small', {}, 'empty') : h('bdi', { class: 'name' }, text, !isWhole && '…');
}
