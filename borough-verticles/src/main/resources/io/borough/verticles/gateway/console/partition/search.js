// Finds partitions by a prefix. Names come in the order of their hashes, so a search goes round the ring in steps.
import { access, firstPrefix } from '../gateway/access.js';
import { list } from '../gateway/api.js';
import { count } from '../text/format.js';
import { address, go } from '../ui/address.js';
import { card, field, form, h, heading, hint, link, name, textInput, update } from '../ui/dom.js';
import { empty, failed, refusal } from '../ui/states.js';
import { PAGE_SIZE, pager } from '../ui/table.js';

/** How long the gateway searches before it answers with what it has found. */
const STEP_MS = 40;

export function searchPage(page) {
  const prefix = page.query.prefix ?? firstPrefix();
  const open = input => h('button', {
    type: 'button', onclick: () => (input.value ? go(address(['partitions', input.value])) : input.focus()),
  }, 'Open this name');
  return [heading('Partitions'), card(null,
    prefixForm(prefix, typed => address(['partitions'], { prefix: typed }), open),
    refusal('read') || results(page, prefix))];
}

/**
 * Returns a form that asks for the beginning of partitions' names.
 *
 * @param addressOf returns the page for a prefix
 * @param further returns another button for the form's field
 */
export function prefixForm(prefix, addressOf, further = () => null) {
  const input = textInput({ id: 'prefix', type: 'search', value: prefix });
  return [
    form({ class: 'inline', role: 'search' }, () => go(addressOf(input.value)),
      field('Names that begin with', input), h('button', { class: 'solid' }, 'Search'), further(input)),
    access.prefixes && hint('Your token opens ',
      access.prefixes.map((each, i) => [i > 0 && ', ', link(addressOf(each), name(each))]), '.'),
  ];
}

function results(page, prefix) {
  const box = h('div', { id: 'results' });
  const search = { names: [], cursor: page.query.cursor, searched: 0, ended: false, steps: null, failure: null };
  const show = () => update(box, progress(page, search, run, show), found(page, prefix, search));
  async function run() {
    const steps = new AbortController();
    Object.assign(search, { steps, failure: null });
    const signal = AbortSignal.any([page.signal, steps.signal]);
    try {
      while (!isDone(search)) {
        show();
        await step(prefix, search, signal);
      }
    } catch (failure) {
      if (signal.aborted) {
        return;
      }
      search.failure = failure;
    }
    search.steps = null;
    show();
  }
  run();
  return box;
}

function isDone(search) {
  return search.ended || search.names.length >= PAGE_SIZE;
}

async function step(prefix, search, signal) {
  const query = { prefix, cursor: search.cursor, limit: PAGE_SIZE - search.names.length, searchMs: STEP_MS };
  const { items, headers } = await list(['partitions'], { query, signal });
  signal.throwIfAborted();
  search.names.push(...items);
  search.cursor = headers.get('Borough-Cursor');
  search.ended = search.cursor === null;
  search.searched = Number(headers.get('Borough-Searched'));
}

function progress(page, search, run, show) {
  if (search.failure) {
    return failed(search.failure, search.failure.mayPass && run);
  }
  const stop = () => {
    search.steps.abort();
    search.steps = null;
    show();
  };
  const percent = `${Math.floor(search.searched * 100)} % of the ring`;
  return h('div', { class: 'actions search' },
    h('span', { role: 'status', class: 'hint' }, isDone(search) ? count(search.names.length, 'name')
      : search.steps ? 'Searching…' : `Stopped at ${percent}`),
    !isDone(search) && [
      h('progress', { value: search.searched, 'aria-label': 'Searched part of the ring' }),
      h('button', { id: 'stop', type: 'button', onclick: search.steps ? stop : run }, search.steps ? 'Stop' : 'Go on'),
    ]);
}

function found(page, prefix, search) {
  if (search.ended && search.names.length === 0) {
    return [
      empty(page.query.cursor ? 'There are no further names.'
        : prefix ? ['No name begins with ', name(prefix), '. Try a shorter prefix.']
          : 'There are no partitions yet. One exists as soon as something is written to it.'),
      pager(page, null, { parameter: 'cursor' }),
    ];
  }
  return [
    h('ul', { class: 'names', 'aria-label': 'Partitions' },
      search.names.map(each => h('li', {}, link(address(['partitions', each]), name(each))))),
    isDone(search) && pager(page, search.ended ? null : search.cursor, { parameter: 'cursor' }),
  ];
}
