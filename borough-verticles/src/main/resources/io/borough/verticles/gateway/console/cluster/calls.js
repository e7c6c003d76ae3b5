// The application's methods and tasks with their calls in the whole cluster, and the last failures of each.
import { json } from '../gateway/api.js';
import { cluster, watch } from '../gateway/cluster.js';
import { percentile } from '../gateway/rates.js';
import { visible, visibleLines } from '../text/bytes.js';
import { duration, number } from '../text/format.js';
import { address } from '../ui/address.js';
import { badge, card, h, heading, hint, link, name, time, update } from '../ui/dom.js';
import { empty, failed, loaded, loading, refusal } from '../ui/states.js';
import { pager, table } from '../ui/table.js';

const KINDS = { refusal: 'refused message', task: 'attempt', task_result: 'task’s result' };
const MOST_SHOWN = 10;

/** Returns the card of the first page. */
export function callsCard(page) {
  return card('Services and tasks', followed(page, MOST_SHOWN));
}

/** Shows all methods, or the failures of the one that the address names. */
export function callsPage(page) {
  const { pattern, method, kind } = page.query;
  if (method === undefined) {
    return [heading('Services and tasks'), card(null, followed(page, Infinity))];
  }
  return [
    heading('Failures of ', name(method)),
    hint(serviceOf({ pattern, kind }), ' · ', visible(kindOf({ kind: kind ?? '' }))),
    refusal('read') ?? card(null, loaded(page, () => failures(page))),
  ];
}

/** Returns an element with the figures, which are read again with each status of the cluster. */
function followed(page, most) {
  const box = h('div', { id: 'calls' }, loading());
  let status; // the one with which they were last read
  let reading = false;
  watch(page.signal, async () => {
    if (reading || status === cluster.status) {
      return;
    }
    [reading, status] = [true, cluster.status];
    try {
      update(box, figures(await json(['calls'], { signal: page.signal }), most));
    } catch (failure) {
      if (!page.signal.aborted) {
        update(box, cluster.failure ? empty('The calls are not known without a connection.') : failed(failure));
      }
    }
    reading = false;
  });
  return box;
}

function figures({ methods, periodMs, missing }, most) {
  return [
    hint(`The last ${duration(periodMs)}, in the whole cluster. A node that restarts loses its figures.`),
    missingNodes(missing),
    methods.length === 0 ? empty('No service or task has been called.') : table('Services and tasks', [
      ['Method', row => link(address(['calls'], keyOf(row)), name(row.method))],
      ['Service', serviceOf],
      ['Kind', kindOf],
      ['Calls', row => number(row.calls)],
      ['Refusals', row => number(row.refusals)],
      ['Failures', row => (row.failures > 0 ? badge('critical', number(row.failures)) : '0')],
      ['Latency p50', row => latency(row, 0.5)],
      ['Latency p99', row => latency(row, 0.99)],
    ], methods.slice(0, most), row => JSON.stringify(keyOf(row))),
    methods.length > most && hint(link(address(['calls']), `See all ${methods.length}`)),
  ];
}

function keyOf({ pattern, method, kind }) {
  return { pattern, method, kind };
}

function serviceOf({ pattern, kind }) {
  return pattern ? name(pattern) : kind === 'handler' ? 'any other partition' : 'task';
}

function kindOf({ kind }) {
  return Object.hasOwn(KINDS, kind) ? KINDS[kind] : kind;
}

function latency({ latency: { boundsMs, counts } }, fraction) {
  const ms = percentile(counts.map((count, i) => [boundsMs[i] ?? Infinity, count]), fraction);
  if (ms === null) {
    return '–';
  }
  return ms <= boundsMs[0] ? `≤ ${duration(boundsMs[0])}` : `${ms >= boundsMs.at(-1) ? '≥ ' : ''}${duration(ms)}`;
}

export function missingNodes(missing) {
  return missing.length > 0 && h('p', { class: 'notice warning' },
    'These nodes are left out, because they have not answered or run an older version: ',
    missing.map((node, i) => [i > 0 && ', ', name(node)]), '.');
}

async function failures(page) {
  const answer = await json(['calls', 'failures'], { signal: page.signal });
  const own = [...answer.failures, ...answer.handlerFailures]
    .filter(each => Object.entries(keyOf(each)).every(([key, is]) => page.query[key] === is));
  return [
    missingNodes(answer.missing),
    own.length === 0 ? empty('The nodes remember no failure in a partition that you may read.')
      : table('Last failures', [
        ['Partition', each => link(address(['partitions', each.partition]), name(each.partition))],
        ['Time', each => time(each.time)],
        ['Node', each => name(each.node)],
        ['Exception', each => [
          h('div', { class: 'name' }, h('strong', {}, visible(each.exception))),
          h('bdi', { class: 'name' }, visibleLines(each.message)),
          each.at && hint('at ', name(each.at)),
        ]],
      ], own),
    pager(page, null),
  ];
}
