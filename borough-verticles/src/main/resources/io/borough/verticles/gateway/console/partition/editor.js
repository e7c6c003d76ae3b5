// The form that writes an entry. It writes only if the entry still is as the user has seen it.
import { invalid } from '../gateway/api.js';
import { now } from '../gateway/cluster.js';
import { fromHex, fromText, isPlainText, jsonProblem, toBase64, toHex, toText } from '../text/bytes.js';
import { size } from '../text/format.js';
import { announce, changing } from '../ui/actions.js';
import { address, leave } from '../ui/address.js';
import { field, fill, form, h, hint, textInput, time } from '../ui/dom.js';
import { failed, failedChange, loaded } from '../ui/states.js';
import { put, read } from './store.js';
import { FORMATS, WINDOW_BYTES, formatOf, valueBlock } from './value.js';

/** A longer value is not loaded; it can be replaced. */
export const EDITED_BYTES = 65_536;

/**
 * Returns the form for an entry.
 *
 * @param entry null for a new one; its `value` is null if it is too long to edit
 */
export function editor(page, entry, cancel) {
  const key = !entry && textInput({ id: 'key', required: true });
  const value = valueFields(entry?.value ?? new Uint8Array(), entry?.value === null);
  const ttl = ttlField(entry?.expires);
  const outcome = h('div', { id: 'outcome' });
  let revision = entry?.revision;
  const keyOf = () => entry?.key ?? toBase64(fromText(key.value));
  const save = changing(outcome, async () => {
    const written = keyOf();
    const response = await put(page, written, value.bytes(), { revision, ttlMs: ttl.ms() });
    announce(`Saved as revision ${response.headers.get('Borough-Revision')}.`);
    leave(page, address(page.path, { key: written }));
  }, failure => (failure.status !== 412 ? failedChange(failure)
    : entry ? conflict(page, entry.key, present => {
      revision = present?.revision;
      ttl.follow(present?.expires);
      save();
    }) : failed(failure, null, 'Nothing was written: this key exists. Choose another key, or edit that entry.')));
  return form({}, save,
    entry?.value === null
      && hint(`This value of ${size(entry.size)} is too long to edit here. What you enter replaces it.`),
    key && field('Key', key),
    value.elements,
    ttl.element,
    hint(entry ? `It is written only if the entry still has revision ${revision}. ` : '',
      'A write from here passes none of the checks of the partition\'s own code.'),
    h('div', { class: 'actions' },
      h('button', { id: 'save', class: 'solid' }, 'Save'), h('button', { type: 'button', onclick: cancel }, 'Cancel')),
    outcome);
}

/** Returns the fields of a value, and a function that reads its bytes from them. */
function valueFields(initial, isRequired) {
  let format = isPlainText(initial) ? formatOf(initial, true) : 'hex';
  const text = textInput({ id: 'value', rows: 10 }, 'textarea');
  const file = h('input', { id: 'file', type: 'file', onchange: () => { text.disabled = file.files.length > 0; } });
  const problem = h('div');
  const typed = () => (format === 'hex' ? fromHex(text.value) : fromText(text.value));
  const show = bytes => { text.value = format === 'hex' ? toHex(bytes) : toText(bytes); };
  const convert = () => {
    try {
      const bytes = typed();
      if (formats.value !== 'hex' && !isPlainText(bytes)) {
        throw invalid('a text field would change these bytes, so they can be edited only as hex');
      }
      format = formats.value;
      show(bytes);
      fill(problem);
    } catch (failure) {
      formats.value = format;
      fill(problem, failed(failure));
    }
  };
  const formats = h('select', { id: 'format', onchange: convert },
    [...FORMATS].map(([each, label]) => h('option', { value: each, selected: each === format }, label)));
  show(initial);
  return {
    elements: [field('Format', formats), problem, field('Value', text), field('Or take the value from a file', file)],
    bytes: () => {
      if (file.files.length > 0) {
        return file.files[0];
      } else if (isRequired && text.value === '') {
        throw invalid('enter the new value, or choose a file');
      } else if (format === 'json' && jsonProblem(text.value)) {
        throw invalid(`the value is not JSON (${jsonProblem(text.value)}); correct it, or choose the format Text`);
      }
      return typed();
    },
  };
}

/** Returns the field of the time to live. Left as it is, it keeps the time of expiry that it was last given. */
function ttlField(first) {
  const seconds = h('input', { id: 'ttl', type: 'number', min: 1, step: 1, oninput: () => { isChanged = true; } });
  let isChanged = false;
  let expires;
  const leftMs = () => Math.round(Date.parse(expires) - now());
  const follow = present => {
    expires = present;
    if (!isChanged) {
      seconds.value = expires ? Math.max(1, Math.ceil(leftMs() / 1000)) : '';
    }
  };
  follow(first);
  return {
    element: field('Seconds to live', seconds, 'Empty for an entry that does not expire.'),
    follow,
    ms: () => {
      if (isChanged || !expires) {
        return seconds.value === '' ? null : Number(seconds.value) * 1000;
      } else if (leftMs() < 1) {
        throw invalid('the entry\'s time of expiry has passed; enter its seconds to live, or empty that field');
      }
      return leftMs();
    },
  };
}

/** Returns what another writer has stored meanwhile, with a button that writes over just that revision. */
function conflict(page, key, overwrite) {
  return h('div', { id: 'conflict', class: 'notice warning', role: 'alert' },
    h('p', {}, h('strong', {}, 'Conflict: '), 'the entry was changed while you edited it. Nothing was written, ',
      'and your text is still above.'),
    loaded(page, async () => {
      const present = await read(page, key, 0, WINDOW_BYTES);
      const isWhole = present?.value.length === present?.size;
      return [
        h('p', {}, !present ? 'It has been deleted.'
          : `It now has revision ${present.revision}, and ${isWhole ? 'this value' : 'a value that begins so'}:`),
        present && valueBlock(present.value, formatOf(present.value, isWhole), 0, 'Present value'),
        present && h('p', {}, present.expires ? ['It expires at ', time(present.expires), '.'] : 'It does not expire.'),
        h('button', { id: 'overwrite', type: 'button', class: 'danger', onclick: () => overwrite(present) },
          present ? 'Write mine over it' : 'Create it again'),
      ];
    }));
}
