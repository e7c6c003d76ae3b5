// One view: the totals of a group, the groups below it, and its rows. The address has the group's parts after the name.
import { json } from '../gateway/api.js';
import { entryLink } from '../partition/entries.js';
import { keyName, preview } from '../partition/value.js';
import { fromBase64, fromText, toBase64 } from '../text/bytes.js';
import { duration, exact } from '../text/format.js';
import { address, go } from '../ui/address.js';
import { card, facts, field, form, h, heading, link, name, textInput } from '../ui/dom.js';
import { empty, loaded, refusal } from '../ui/states.js';
import { PAGE_SIZE, pager, table } from '../ui/table.js';

const VALUE_BYTES = 200;
const AGES = { STUCK: 'is stuck', BUILDING: 'is being rebuilt' };

export function viewPage(visited) {
  const [, view, ...parts] = visited.path;
  const page = { ...visited, view, parts };
  return [heading('View ', name(view)), refusal('read') || h('div', {},
    card(null, trail(page), loaded(page, () => totals(page))),
    card('Rows', loaded(page, () => rows(page))))];
}

function addressOf(page, parts) {
  return address(['views', page.view, ...parts]);
}

function partName(part) {
  return part === '' ? h('small', {}, 'empty') : name(part);
}

function trail(page) {
  return page.parts.length > 0 && h('nav', { class: 'trail', 'aria-label': 'Enclosing groups' },
    link(addressOf(page, []), 'All rows'),
    page.parts.map((part, i) => [' › ', i === page.parts.length - 1 ? partName(part)
      : link(addressOf(page, page.parts.slice(0, i + 1)), partName(part))]));
}

function read(page, route, query) {
  return json(['views', page.view, route],
    { query: { group: JSON.stringify(page.parts), dated: 'true', ...query }, signal: page.signal });
}

/** A sum is missing when a new version of the view was served between two requests. */
function figure(value) {
  return h('span', { class: 'figure' }, value === undefined ? '–' : exact(value));
}

/** Says that an answer is old, if the gateway has marked it so. */
function ageNotice(subject, stale) {
  return stale && h('p', { class: `notice ${stale.state === 'STUCK' ? 'critical' : 'warning'}` },
    `These ${subject} are old: the view ${AGES[stale.state] ?? 'is behind'}, with a lag of ${duration(stale.lagMs)}. `,
    link(address(['views']), 'See the views'));
}

async function totals(page) {
  let all;
  try {
    all = await read(page, 'totals');
  } catch (failure) {
    if (failure.code === 'NO_TOTALS' || failure.code === 'UNSUPPORTED') {
      return prefixForm(page);
    }
    throw failure;
  }
  const below = await read(page, 'groups', { limit: PAGE_SIZE, cursor: page.query.groups });
  const columns = [['Count', each => figure(each.count)],
    ...Object.keys(all.sums).map(sum => [sum, each => figure(each.sums[sum])])];
  const next = below.partNames[page.parts.length];
  return [
    ageNotice('totals', all.stale ?? below.stale),
    facts(columns.map(([title, content]) => [title, content(all)])),
    next && partForm(page, next),
    below.groups.length > 0 && table('Groups',
      [[next, each => link(addressOf(page, each.parts), partName(each.parts.at(-1)))], ...columns], below.groups),
    (below.more || page.query.groups !== undefined)
      && pager(page, below.more ? below.cursor : null, { parameter: 'groups', refreshes: false }),
  ];
}

function partForm(page, next) {
  const part = textInput({ id: 'part', type: 'search', required: true });
  return form({ class: 'inline', role: 'search' }, () => go(addressOf(page, [...page.parts, part.value])),
    field(`Go to ${next}`, part), h('button', {}, 'Show'));
}

/** A view without totals has no groups, and the types of its key are not known. */
function prefixForm(page) {
  const prefix = textInput({ id: 'key-prefix', type: 'search', value: page.query.prefix });
  return form({ class: 'inline', role: 'search' },
    () => go(address(['views', page.view], { prefix: prefix.value || null })),
    field('Keys that begin with', prefix), h('button', {}, 'Filter'));
}

async function rows(page) {
  const { prefix, after } = page.query;
  const found = await read(page, 'rows',
    { prefix: prefix ? toBase64(fromText(prefix)) : null, limit: PAGE_SIZE, cursor: after });
  const valueOf = bytes => preview({ value: bytes.subarray(0, VALUE_BYTES), size: bytes.length });
  return [
    ageNotice('rows', found.stale),
    found.rows.length === 0 ? empty('There are no rows here.') : table('Rows', [
      ['Key', row => h('span', {}, row.parts?.map((part, i) => [i > 0 && ' › ', partName(part)]) ?? keyName(row.key))],
      ['Value', row => valueOf(fromBase64(row.value))],
      ['Partition', row => link(address(['partitions', row.partition]), name(row.partition))],
      ['Entry', row => entryLink(row.partition, row.sourceKey)],
    ], found.rows),
    pager(page, found.more ? found.cursor : null),
  ];
}
