// The application's request handlers, their clients and their trouble, and its addresses, added up over the nodes.
import { access } from '../gateway/access.js';
import { cluster } from '../gateway/cluster.js';
import { handlerKey } from '../gateway/rates.js';
import { duration, number } from '../text/format.js';
import { address } from '../ui/address.js';
import { badge, card, facts, h, heading, hint, link, name } from '../ui/dom.js';
import { live, loading } from '../ui/states.js';
import { table } from '../ui/table.js';
import { missingNodes } from './calls.js';
import { nodeLabel } from './colors.js';

const MOST_SHOWN = 10;
const MOST_NODES = 5;
/** The most handlers, and the most addresses, that a node reports. */
const MOST_REPORTED = 100;
const TITLE = 'Handlers and the event bus';

/** Returns the card of the first page. */
export function handlersCard(page) {
  return card(TITLE, live(page, () => figures(MOST_SHOWN)));
}

export function handlersPage(page) {
  return [heading(TITLE), card(null, live(page, () => figures(Infinity)))];
}

function figures(most) {
  if (!cluster.status) {
    return loading('Asking the nodes…');
  }
  const nodes = cluster.status.nodes.filter(node => node.handlers);
  const missing = cluster.status.nodes.filter(node => !node.handlers).map(node => node.nodeId);
  const total = field => {
    const known = sum(nodes, field);
    return missing.length === 0 ? number(known) : known > 0 ? `at least ${number(known)}` : 'not known';
  };
  const handlers = grouped(nodes, 'handlers', handlerKey);
  const addresses = grouped(nodes, 'addresses', each => JSON.stringify([each.address, each.pattern]));
  const losses = grouped(nodes, 'losses', each => each.address);
  const byCode = list => grouped(nodes, list, each => JSON.stringify([each.pattern, each.code]));
  const part = (title, columns, rows) => h('div', {}, rows.length > 0 && [
    h(most === Infinity ? 'h2' : 'h3', { class: 'part' }, title),
    table(title, columns, rows.slice(0, most), row => row.key),
    rows.length > most && hint(link(address(['calls', 'handlers']), `See all ${rows.length}`))]);
  return h('div', { id: 'handlers' },
    facts([['Streams being sent', total('streamsSending')], ['Streams being read', total('streamsReceiving')],
      ['Sends lost since the nodes started', total('lostSends')]]),
    h('div', {}, missingNodes(missing)),
    part('Request handlers', HANDLER_COLUMNS, handlers),
    part('Open sockets and exchanges', CLIENT_COLUMNS, grouped(nodes, 'clients', each => each.pattern)),
    part('Recent failures', [...CODE_COLUMNS, ...counted('Failures', marked)], byCode('handlerFailures')),
    part('Recent resends', [...CODE_COLUMNS, ...counted('Resends', number)], byCode('resends')),
    part('Recent refusals for overload', REFUSAL_COLUMNS, grouped(nodes, 'refusals', each => each.limit)),
    part('Exposed addresses', ADDRESS_COLUMNS, addresses),
    part('Recently lost sends', LOSS_COLUMNS, losses),
    nodes.length > 0 && handlers.length + addresses.length === 0 && hint(missing.length > 0 ? 'The other' : 'The',
      ' data nodes have no request handler and no exposed address', access.prefixes && ' within your prefixes', '.'),
    nodes.some(node => Math.max(node.handlers.length, node.addresses.length) >= MOST_REPORTED)
      && hint(`Each node reports only its ${MOST_REPORTED} busiest handlers and addresses.`));
}

const HANDLER_COLUMNS = [
  ['Pattern', patternOf],
  ['Class', row => className(row.class)],
  ['Nodes', nodesOf],
  ['Instances', row => number(sum(row.items, 'instances'))],
  ['Open requests', row => number(sum(row.items, 'openRequests'))],
  ['Requests/s', row => (cluster.rates.handlers.has(row.key) ? number(cluster.rates.handlers.get(row.key)) : '–')],
  ['Failures so far', failuresOf],
];
const CLIENT_COLUMNS = [
  ['Pattern', patternOf],
  ['Nodes', nodesOf],
  ['Sockets', row => number(sum(row.items, 'sockets'))],
  ['Exchanges', row => number(sum(row.items, 'exchanges'))],
];
const CODE_COLUMNS = [['Pattern', patternOf], ['Error', row => name(row.code)]];
const REFUSAL_COLUMNS = [['Limit', row => name(row.limit)], ...counted('Refusals', marked)];
const ADDRESS_COLUMNS = [
  ['Address', row => name(row.address)],
  ['Pattern', row => name(row.pattern)],
  ['Nodes', nodesOf],
  ['Queued sends', row => number(sum(row.items, 'queuedSends'))],
];
const LOSS_COLUMNS = [
  ['Address', row => name(row.address)],
  ['Nodes', nodesOf],
  ['Lost', row => marked(sum(row.items, 'count'))],
  ['Last loss', lastTime],
  ['Last error', row => name(latest(row).code)],
];

/** Returns the columns of a count of events. */
function counted(title, shown) {
  return [['Nodes', nodesOf], [title, row => shown(sum(row.items, 'count'))], ['Last time', lastTime]];
}

function patternOf({ pattern }) {
  return pattern ? name(pattern) : 'any other partition';
}

function failuresOf(row) {
  const count = sum(row.items, 'failures');
  return count === 0 ? '0'
    : link(address(['calls'], { pattern: row.pattern, method: row.class, kind: 'handler' }), marked(count));
}

function lastTime(row) {
  return `${duration(Math.max(1_000, latest(row).ageMs))} ago`;
}

/** Joins the items of a list of each node that have one key. The rows are sorted by it, so that they do not jump. */
function grouped(nodes, list, keyOf) {
  const rows = new Map();
  for (const node of nodes) {
    for (const item of node[list] ?? []) { // a node of an earlier version lacks some lists
      const key = keyOf(item);
      if (!rows.has(key)) {
        rows.set(key, { ...item, key, items: [], nodeIds: new Set() });
      }
      rows.get(key).items.push(item);
      rows.get(key).nodeIds.add(node.nodeId);
    }
  }
  return [...rows.keys()].sort().map(key => rows.get(key));
}

function sum(items, field) {
  return items.reduce((all, each) => all + each[field], 0);
}

function latest({ items }) {
  return items.reduce((one, other) => (other.ageMs < one.ageMs ? other : one));
}

function marked(value) {
  return value > 0 ? badge('warning', number(value)) : '0';
}

/** Leaves the package to the tooltip. */
function className(whole) {
  return h('span', { title: whole }, name(whole.slice(whole.lastIndexOf('.') + 1)));
}

function nodesOf({ nodeIds }) {
  return nodeIds.size > 1 && nodeIds.size === cluster.status.nodes.length ? `all ${nodeIds.size}`
    : h('span', { class: 'labels' }, [...nodeIds].slice(0, MOST_NODES).map(nodeLabel),
      nodeIds.size > MOST_NODES && `and ${nodeIds.size - MOST_NODES} more`);
}
