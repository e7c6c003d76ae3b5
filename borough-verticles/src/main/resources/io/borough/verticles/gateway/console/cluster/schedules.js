// The schedules of the cluster and those of actors.
import { access, firstPrefix } from '../gateway/access.js';
import { list } from '../gateway/api.js';
import { failureText } from '../partition/schedule.js';
import { address } from '../ui/address.js';
import { badge, card, h, heading, link, name, time } from '../ui/dom.js';
import { empty, loaded, refusal } from '../ui/states.js';
import { PAGE_SIZE, pager, table } from '../ui/table.js';

const CLUSTER_PREFIX = '.schedule/';
/** A list may read every timer of the cluster. */
const TIMEOUT_MS = 15_000;

const TIMES = [
  ['Expression', schedule => h('code', {}, schedule.expression)],
  ['Zone', schedule => name(schedule.zone)],
  ['Next, in your time', schedule => time(schedule.next)],
];

export function schedulesPage(page) {
  const refused = refusal('inspect');
  return [heading('Schedules'), ...(refused ? [refused] : [ofCluster(page), ofActors(page)])];
}

function ofCluster(page) {
  const mayListAll = !access.prefixes || access.prefixes.some(each => CLUSTER_PREFIX.startsWith(each));
  const prefix = mayListAll ? CLUSTER_PREFIX : access.prefixes.find(each => each.startsWith(CLUSTER_PREFIX));
  return prefix && part(page, 'Of the cluster', prefix, 'cluster', 'Borough.schedule', schedule => schedule.runs, [
    ['Schedule', schedule => link(address(['partitions', schedule.partition, 'tasks']), name(schedule.name))],
    ...TIMES,
    ['Last run', ({ runs }) => (runs.last ? time(runs.last) : 'none')],
    ['Skipped', ({ runs }) => String(runs.skipped)],
    ['State', stateOf],
  ]);
}

function ofActors(page) {
  return part(page, 'Of actors', firstPrefix(), 'after', 'setCron', schedule => !schedule.runs, [
    ['Partition', schedule => link(address(['partitions', schedule.partition, 'timers']), name(schedule.partition))],
    ['Timer', schedule => name(schedule.name)],
    ...TIMES,
    ['State', stateOf],
  ]);
}

/** Returns a card with one page of schedules. `parameter` says in the address where that page begins. */
function part(page, title, prefix, parameter, method, belongs, columns) {
  return card(title, loaded(page, async () => {
    const query = { prefix, after: page.query[parameter], limit: PAGE_SIZE, timeoutMs: TIMEOUT_MS };
    const { items, more } = await list(['schedules'], { query, signal: page.signal });
    const shown = items.filter(belongs)
      .sort((a, b) => b.failing - a.failing || a.partition.localeCompare(b.partition));
    return [
      shown.length > 0 ? table(title, columns, shown)
        : empty(more || page.query[parameter] ? 'There are none on this page.'
          : ['There are none. An application sets one with ', h('code', {}, method), '.']),
      pager(page, more ? items.at(-1).cursor : null, { parameter }),
    ];
  }));
}

function stateOf({ failing, failure, runs }) {
  return [failing ? badge('warning', 'failing') : badge('plain', runs?.open ? 'running' : 'waiting'),
    failure && h('p', { class: 'hint' }, failureText(failure))];
}
