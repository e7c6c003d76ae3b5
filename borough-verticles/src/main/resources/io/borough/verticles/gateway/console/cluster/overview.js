// The first page: what needs an operator, the application, the ring, the nodes, the charts and the busiest partitions.
import { cluster, isDown } from '../gateway/cluster.js';
import { visible } from '../text/bytes.js';
import { count, duration, number, size } from '../text/format.js';
import { address } from '../ui/address.js';
import { badge, card, facts, h, heading, link, name } from '../ui/dom.js';
import { live, loading } from '../ui/states.js';
import { table } from '../ui/table.js';
import { lastBackup } from './backups.js';
import { callsCard } from './calls.js';
import { charts } from './charts.js';
import { nodeLabel } from './colors.js';
import { handlersCard } from './handlers.js';
import { briefNodes } from './nodes.js';
import { ringPicture } from './ring.js';
import { patternLinks, patternOf } from './runs.js';
import { VIEW_PREFIX } from './views.js';

/** The part of a partition's page that shows each kind of problem. */
const PARTITION_TABS = {
  STUCK_TIMER: 'timers', STUCK_TASK: 'tasks', STUCK_MESSAGE: 'messages', DEAD_LETTER: 'messages',
};
/** The page that shows each kind of problem that names no partition. */
const PAGES = {
  NO_MAJORITY: 'shards', NO_LEADER: 'shards', COPIES: 'shards', REPLICA: 'shards', SPLIT: 'shards',
  NODE_DOWN: 'nodes', DISK: 'nodes', CERTIFICATE: 'nodes', CLOCK: 'nodes', OVERLOAD: 'nodes', BUSY_THREAD: 'nodes',
  STUCK_MESSAGE: 'outboxes', DEAD_LETTER: 'outboxes', STUCK_VIEW: 'views', UNKEPT_VIEW: 'views',
  LAGGING_VIEW: 'views', BACKUP: 'backups', RESTING: 'backups', TASK_LIMIT: 'tasks', BLOCKED_RUN: 'runs',
  ADDRESS: 'nodes', LINK: 'nodes', NO_TURNS: 'nodes', HELD_THREAD: 'nodes',
};
const MOST_BUSY = 10;

export function overviewPage(page) {
  return [
    heading('Cluster'),
    live(page, attention),
    live(page, advice),
    callsCard(page),
    handlersCard(page),
    h('div', { class: 'overview' },
      card('Ring', live(page, ringPicture)),
      h('div', {}, card(null, live(page, summary)), card('Nodes', live(page, briefNodes)))),
    charts(page),
    live(page, openTurns),
    live(page, busiest),
  ];
}

function attention() {
  if (!cluster.status) {
    return loading('Asking the nodes…');
  }
  const items = cluster.status.attention;
  if (items.length === 0) {
    return h('p', { id: 'attention', class: 'notice good' }, 'Nothing needs an operator.');
  }
  return h('section', { id: 'attention', class: 'card' }, h('h2', {}, 'Needs attention'), h('ul', {}, items.map(item =>
    h('li', {}, badge(item.severity, item.severity), h('span', {}, visible(item.message), ' ', linkOf(item))))));
}

function advice() {
  const items = cluster.status?.advice ?? [];
  return items.length > 0 && h('section', { id: 'advice', class: 'card' }, h('h2', {}, 'Advice'),
    items.map(item => h('p', {}, visible(item.message))));
}

function linkOf({ kind, partition, partitions }) {
  if (partition && kind === 'BLOCKED_RUN') {
    return ['See the runs of ', patternLinks(partitions.map(patternOf), 'BLOCKED')];
  } else if (partition && PAGES[kind] === 'views') {
    return link(address(['views']), 'See the view ', name(partition.slice(VIEW_PREFIX.length)));
  } else if (partition) {
    return link(address(['partitions', partition, PARTITION_TABS[kind] ?? 'entries']), 'Open ', name(partition));
  }
  return PAGES[kind] && link(address([PAGES[kind]]), `See the ${PAGES[kind]}`);
}

function summary() {
  const { ring, status } = cluster;
  const members = ring.nodes.filter(node => node.state !== 'LEFT');
  const led = ring.shards.filter(shard => shard.leader && !isDown(shard.leader));
  return facts([
    ['Name', name(ring.clusterName)],
    ['Nodes up', `${members.filter(node => !isDown(node.nodeId)).length} of ${members.length}`],
    ['Shards led', link(address(['shards']), `${led.length} of ${ring.shards.length}`)],
    ['Data', status && (status.shards.length < ring.shards.length ? 'not known'
      : size(status.shards.reduce((sum, shard) => sum + Math.max(0, shard.bytes), 0)))],
    ['Last backup', status && link(address(['backups']), lastBackup(status.backup))],
  ]);
}

function openTurns() {
  const turns = cluster.status?.openTurns ?? [];
  return turns.length > 0 && card('Turns that are open for a second or more', table('Open turns', [
    ['Partition', turn => link(address(['partitions', turn.partition]), name(turn.partition))],
    ['Node', turn => name(turn.node)],
    ['Open for', turn => duration(turn.ageMs)],
    ['Behind it', turn => count(turn.waiting, 'request')],
  ], turns, turn => turn.partition));
}

function busiest() {
  const loads = cluster.status?.hot?.slice(0, MOST_BUSY) ?? [];
  return loads.length > 0 && card('The busiest partitions of the last seconds', table('Busiest partitions', [
    ['Partition', load => link(address(['partitions', load.partition]), name(load.partition))],
    ['Shard', load => String(load.shard)],
    ['Node', load => (load.node ? nodeLabel(load.node) : '–')],
    ['Calls/s', load => number(load.callsPerSecond)],
    ['Reads/s', load => number(load.readsPerSecond)],
    ['Writes/s', load => number(Math.max(0, load.writesPerSecond - (load.refusedWritesPerSecond ?? 0)))],
    ['Conflicts/s', load => number(load.conflictsPerSecond ?? 0)],
  ], loads, load => load.partition));
}
