// The entries of a partition, in pages, with the beginning of each value.
import { fromText, toBase64 } from '../text/bytes.js';
import { size } from '../text/format.js';
import { actionButton } from '../ui/actions.js';
import { address, go } from '../ui/address.js';
import { card, field, form, h, link, name, textInput, time } from '../ui/dom.js';
import { empty, loaded } from '../ui/states.js';
import { PAGE_SIZE, pager, table } from '../ui/table.js';
import { editor } from './editor.js';
import { entryCard } from './entry.js';
import { scan } from './store.js';
import { FORMATS, formatChoices, keyName, preview } from './value.js';

/** The bytes of each value that a list shows. */
export const PREVIEW_BYTES = 80;

export function entriesPart(page) {
  if (page.query.key !== undefined) {
    return entryCard(page);
  } else if (page.query.new) {
    return card('New entry', editor(page, null, () => go(address(page.path))));
  }
  const prefix = textInput({ id: 'key-prefix', type: 'search', value: page.query.prefix });
  const format = FORMATS.has(page.query.as) ? page.query.as : undefined;
  return card(null,
    form({ class: 'inline', role: 'search' },
      () => go(address(page.path, { prefix: prefix.value || null, as: format })),
      field('Keys that begin with', prefix),
      h('button', {}, 'Filter'),
      actionButton('New entry', 'write', () => go(address(page.path, { new: true })), { id: 'new' })),
    formatChoices(page, format, true),
    loaded(page, () => entries(page, format)));
}

/** Returns a link to the entry of a key in base64. */
export function entryLink(partition, key) {
  return link(address(['partitions', partition, 'entries'], { key }), keyName(key));
}

async function entries(page, format) {
  const { prefix, after } = page.query;
  const found = await scan(page,
    { prefix: prefix ? toBase64(fromText(prefix)) : null, gt: after, limit: PAGE_SIZE, valueBytes: PREVIEW_BYTES });
  return [
    found.entries.length === 0
      ? empty(after !== undefined ? 'There are no further entries.'
        : prefix ? ['No key begins with ', name(prefix), '. Try a shorter prefix.']
          : 'This partition has no entries. Check its name, or add one with New entry.')
      : table('Entries', [
        ['Key', entry => entryLink(page.partition, entry.key)],
        ['Value', entry => preview(entry, format)],
        ['Size', entry => h('span', { class: 'figure' }, size(entry.size))],
        ['Revision', entry => h('span', { class: 'figure' }, entry.revision)],
        ...(found.entries.some(entry => entry.expires) ? [['Expires', entry => time(entry.expires) ?? '–']] : []),
      ], found.entries),
    pager(page, found.more ? found.entries.at(-1).key : null),
  ];
}
