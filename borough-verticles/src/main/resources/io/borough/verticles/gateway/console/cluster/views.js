// The state of the cluster's views.
import { access } from '../gateway/access.js';
import { json } from '../gateway/api.js';
import { visible } from '../text/bytes.js';
import { duration } from '../text/format.js';
import { address } from '../ui/address.js';
import { badge, card, h, heading, link, name } from '../ui/dom.js';
import { empty, loaded, refusal } from '../ui/states.js';
import { PAGE_SIZE, pager, table } from '../ui/table.js';

/** The beginning of the names of the partitions that hold views. */
const PARTITIONS = '.view/';
const TONES = { CURRENT: 'good', STUCK: 'critical' };

export function viewsPage(page) {
  return [heading('Views'), refusal('inspect') || card(null, loaded(page, () => views(page)))];
}

async function views(page) {
  const prefix = access.prefixes?.find(each => each.startsWith(PARTITIONS))?.slice(PARTITIONS.length);
  const all = (await json(['views'], { query: { prefix }, signal: page.signal }))
    .sort((a, b) => Boolean(b.failure) - Boolean(a.failure));
  const first = Math.max(0, Number(page.query.after) || 0);
  return [
    all.length === 0
      ? empty('There are no views. An application declares one with ', h('code', {}, 'Borough.view'), '.')
      : table('Views', [
        ['View', view => name(view.name)],
        ['State', view => [badge(TONES[view.state] ?? 'warning', view.state.toLowerCase()), failureOf(view)]],
        ['Of partitions', view => name(view.partitions)],
        ['Version', view => String(view.version)],
        ['Lag', view => duration(view.lagMs)],
        ['Kept by', view => (view.node ? name(view.node) : '–')],
      ], all.slice(first, first + PAGE_SIZE)),
    pager(page, first + PAGE_SIZE < all.length ? first + PAGE_SIZE : null),
  ];
}

function failureOf({ failure }) {
  return failure && [' at ', link(address(['partitions', failure.partition]), name(failure.partition)),
    failure.message && `: ${visible(failure.message)}`];
}
