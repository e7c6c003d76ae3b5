// The state of the cluster's views.
import { access } from '../gateway/access.js';
import { json } from '../gateway/api.js';
import { cluster, watch } from '../gateway/cluster.js';
import { visible } from '../text/bytes.js';
import { count, duration } from '../text/format.js';
import { address } from '../ui/address.js';
import { badge, card, h, heading, link, name, update } from '../ui/dom.js';
import { empty, loaded, refusal } from '../ui/states.js';
import { PAGE_SIZE, pager, table } from '../ui/table.js';

/** The beginning of the names of the partitions that hold views. */
export const VIEW_PREFIX = '.view/';
const TONES = { CURRENT: 'good', STUCK: 'critical' };

export function viewsPage(page) {
  return [heading('Views'), refusal('inspect') || card(null, loaded(page, () => views(page)))];
}

async function views(page) {
  const prefix = access.prefixes?.find(each => each.startsWith(VIEW_PREFIX))?.slice(VIEW_PREFIX.length);
  const all = (await json(['views'], { query: { prefix }, signal: page.signal }))
    .sort((a, b) => Boolean(b.failure) - Boolean(a.failure));
  const first = Math.max(0, Number(page.query.after) || 0);
  return [
    all.length === 0
      ? empty('There are no views. An application declares one with ', h('code', {}, 'Borough.view'), '.')
      : table('Views', [
        ['View', view => link(address(['views', view.name]), name(view.name))],
        ['State', stateOf],
        ['Of partitions', view => name(view.partitions)],
        ['Version', view => String(view.version)],
        ['Lag', view => duration(view.lagMs)],
        ['Kept by', view => keeperOf(page, view)],
      ], all.slice(first, first + PAGE_SIZE)),
    pager(page, first + PAGE_SIZE < all.length ? first + PAGE_SIZE : null),
  ];
}

function stateOf(view) {
  return [badge(TONES[view.state] ?? 'warning', view.state.toLowerCase()), failureOf(view.failure),
    view.skipped > 0 && h('div', {}, `Skips ${count(view.skipped, 'unreadable entry', 'unreadable entries')}, last`,
      failureOf(view.lastSkipped))];
}

function keeperOf(page, view) {
  const box = h('span');
  const isUnkept = () => cluster.status?.attention
    .some(item => item.kind === 'UNKEPT_VIEW' && item.partition === VIEW_PREFIX + view.name);
  watch(page.signal, () => update(box, isUnkept() ? badge('warning', 'no node') : name(view.node)));
  return box;
}

function failureOf(failure) {
  return failure && [' at ', link(address(['partitions', failure.partition]), name(failure.partition)),
    failure.message && `: ${visible(failure.message)}`];
}
