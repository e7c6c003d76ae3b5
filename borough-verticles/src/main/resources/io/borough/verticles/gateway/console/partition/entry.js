// One entry: a window of its value, and the actions that change it.
import { invalid } from '../gateway/api.js';
import { fromBase64, keyText } from '../text/bytes.js';
import { count, number } from '../text/format.js';
import { actionButton, announce, changing, confirmByName } from '../ui/actions.js';
import { address, leave, reload } from '../ui/address.js';
import { card, facts, fill, h, hint, link, time } from '../ui/dom.js';
import { empty, failed, failedChange, loaded } from '../ui/states.js';
import { EDITED_BYTES, editor } from './editor.js';
import { read, remove } from './store.js';
import { FORMATS, WINDOW_BYTES, formatChoices, formatOf, keyName, valueBlock } from './value.js';

export function entryCard(page) {
  return card(null, hint(link(address(page.path), 'All entries')), loaded(page, () => shownEntry(page)));
}

async function shownEntry(page) {
  if (!/^[A-Za-z0-9+/]*={0,2}$/.test(page.query.key) || page.query.key.length % 4 !== 0) {
    throw invalid('the key in this address is not base64');
  }
  const offset = Math.max(0, Math.floor(Number(page.query.offset) || 0));
  const entry = await read(page, page.query.key, offset, WINDOW_BYTES);
  const title = h('h2', {}, keyName(page.query.key));
  if (!entry) {
    return [title, empty('The partition has no such key. It may have been deleted, or may have expired.')];
  }
  const body = h('div');
  const outcome = h('div');
  const edit = changing(outcome, async () => {
    const present = await editable(page, entry);
    fill(body, editor(page, present, reload));
    body.querySelector('textarea').focus();
  }, failure => failed(failure));
  fill(body,
    facts([['Size', count(entry.size, 'byte')], ['Revision', entry.revision], ['Expires', time(entry.expires)]]),
    valueWindow(page, entry, offset),
    h('div', { class: 'actions' },
      actionButton(entry.size > EDITED_BYTES ? 'Replace' : 'Edit', 'write', edit, { id: 'edit' }),
      actionButton('Delete', 'write', () => confirmRemoval(page, entry), { id: 'delete', class: 'danger' }),
      h('button', { id: 'refresh', type: 'button', onclick: reload }, 'Refresh')),
    outcome);
  return [title, body];
}

/** Returns the entry with its whole value if that is small enough to edit, and otherwise with none. */
async function editable(page, entry) {
  const present = entry.value.length === entry.size || entry.size > EDITED_BYTES ? entry
    : await read(page, entry.key, 0, EDITED_BYTES) ?? entry;
  return present.value.length === present.size ? present : { ...present, value: null };
}

function valueWindow(page, entry, offset) {
  const isWhole = entry.value.length === entry.size;
  const suited = formatOf(entry.value, isWhole);
  const chosen = FORMATS.has(page.query.as) ? page.query.as : suited;
  const format = chosen === 'json' && (suited !== 'json' || offset > 0) ? 'text' : chosen;
  const to = (start, label, rel) =>
    h('a', { id: rel, class: 'button', rel, href: address(page.path, { ...page.query, offset: start }) }, label);
  return [
    formatChoices(page, chosen, false),
    format !== chosen && hint('These bytes are no object or array of JSON, and are shown as text.'),
    entry.size === 0 ? empty('The value is empty.') : valueBlock(entry.value, format, offset),
    !isWhole && h('div', { class: 'actions' },
      h('span', { id: 'window', class: 'hint' }, entry.value.length === 0 ? 'The value ends before this offset'
        : `Bytes ${number(offset + 1)} to ${number(offset + entry.value.length)} of ${number(entry.size)}`),
      offset > 0 && to(Math.max(0, Math.min(offset, entry.size) - WINDOW_BYTES), 'Previous 4 KiB', 'prev'),
      offset + WINDOW_BYTES < entry.size && to(offset + WINDOW_BYTES, 'Next 4 KiB', 'next')),
  ];
}

function confirmRemoval(page, entry) {
  confirmByName(page, {
    title: 'Delete this entry?',
    effect: `It is removed for good, if it still has revision ${entry.revision}.`,
    target: keyText(fromBase64(entry.key)),
    verb: 'Delete',
    change: async () => {
      await remove(page, entry.key, entry.revision);
      announce('Entry ', keyName(entry.key), ' was deleted.');
      leave(page, address(page.path));
    },
    describe: failure => (failure.status === 412
      ? failed(failure, null, 'Nothing was deleted: the entry has changed. Cancel, and refresh to see it.')
      : failedChange(failure)),
  });
}
