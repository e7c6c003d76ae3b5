// The first part of a partition's page: its declared values and tables by their names, and its other entries.
import { fromBase64, indented, readable, visibleLines } from '../text/bytes.js';
import { size } from '../text/format.js';
import { address } from '../ui/address.js';
import { card, h, hint, link, name } from '../ui/dom.js';
import { empty, loaded } from '../ui/states.js';
import { pager, table } from '../ui/table.js';
import { historyCard } from './history.js';
import { scan } from './store.js';
import { declarationOf, formatOf, preview, stateKey } from './value.js';

/** The most entries that are shown of one table, and of the entries that no actor declares. */
const ROWS = 10;
const SCAN_ENTRIES = 25;
const VALUE_BYTES = 65_536;
/** The page begins no further scan after so many, or after so many bytes of values. */
const MAX_SCANS = 20;
const MAX_BYTES = 1_048_576;
/** Values that are no JSON are cut sooner. */
const TEXT_BYTES = 256;
/** Declared keys begin with a colon. */
const DECLARED = btoa(':');

export function statePart(page) {
  return [card('State', loaded(page, () => state(page))), historyCard(page)];
}

async function state(page) {
  const { values, tables, others, isCut } = await read(page);
  const entries = prefix => address(['partitions', page.partition, 'entries'], { prefix });
  const section = (title, { rows, hasMore }, prefix) => rows.length > 0 && [
    h('h3', {}, title),
    table(prefix ? `Table ${prefix.slice(1, -1)}` : 'Entries', columns(page, 'Key'), rows),
    hasMore && hint(`These are the first ${ROWS}. `, link(entries(prefix), 'Show all')),
  ];
  return h('div', { id: 'state' },
    values.length + tables.size + others.rows.length === 0 && empty('This partition has no entries. Check its name.'),
    values.length > 0 && table('Values', columns(page, 'Name'), values),
    [...tables].map(([title, rows]) => section(['Table ', name(title)], rows, `:${title}/`)),
    section('Entries', others),
    isCut && hint('The partition has more than this page reads. ', link(entries(), 'Show all entries')),
    pager(page, null));
}

/** Reads the entries in key order, and skips the rest of each large table, so that it hides nothing that follows. */
async function read(page) {
  const found = { values: [], tables: new Map(), others: { rows: [] }, isCut: false };
  let from = {};
  let bytes = 0;
  for (let scans = 0; from && scans < MAX_SCANS && bytes < MAX_BYTES; scans++) {
    const { entries, more } =
      await scan(page, { ...from, limit: SCAN_ENTRIES, valueBytes: VALUE_BYTES, rowKeys: true });
    for (const entry of entries) {
      from = add(found, entry);
      bytes += entry.value.length;
    }
    from = more ? from : null;
  }
  return { ...found, isCut: Boolean(from) };
}

/** Adds an entry if its group has room. Returns where the next scan begins, or null if nothing more would be shown. */
function add({ values, tables, others }, entry) {
  const declared = declarationOf(entry.key);
  if (declared?.isTable && !tables.has(declared.name)) {
    tables.set(declared.name, { rows: [] });
  }
  const group = !declared ? others : declared.isTable ? tables.get(declared.name) : null;
  if (!group || group.rows.length < ROWS) {
    (group?.rows ?? values).push(entry);
    return { gt: entry.key };
  }
  group.hasMore = true;
  if (declared) {
    return { gte: btoa(`:${declared.name}0`) }; // the character that follows the slash
  }
  const key = atob(entry.key);
  return key < ':' ? { gte: DECLARED } : key < ';' ? { gt: entry.key } : null;
}

function columns({ partition }, title) {
  const entryAddress = ({ key }) => address(['partitions', partition, 'entries'], { key });
  return [
    [title, entry => link(entryAddress(entry), stateKey(entry, false))],
    ['Value', entry => valueOf(entry, entryAddress(entry))],
  ];
}

function valueOf(entry, href) {
  const isWhole = entry.value.length === entry.size;
  const isJson = formatOf(entry.value, isWhole) === 'json';
  const value = isJson || declarationOf(entry.key) ? entry.value : entry.value.subarray(0, TEXT_BYTES);
  return [
    isJson ? h('pre', { class: 'indented' }, visibleLines(indented(readable(value)))) : preview({ ...entry, value }),
    value.length < entry.size && hint(link(href, `Show all ${size(entry.size)}`)),
  ];
}
