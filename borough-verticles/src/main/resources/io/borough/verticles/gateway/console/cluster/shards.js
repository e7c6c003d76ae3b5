// The shards with their sizes, replicas and moves. Those with a problem come first.
import { size } from '../text/format.js';
import { badge, card, h, heading, name } from '../ui/dom.js';
import { live } from '../ui/states.js';
import { PAGE_SIZE, pager, table } from '../ui/table.js';
import { nodeLabel } from './colors.js';
import { shardName, shardStates } from './replicas.js';

const TONES = { down: 'critical', behind: 'warning', arriving: 'warning' };

export function shardsPage(page) {
  const first = Math.max(0, Number(page.query.after) || 0);
  return [heading('Shards'), card(null, live(page, () => {
    const shards = shardStates().sort((a, b) => Boolean(b.problem) - Boolean(a.problem));
    return [
      table('Shards', [
        ['Shard', shard => shardName(shard.number)],
        ['State', stateOf],
        ['Size', shard => (shard.bytes >= 0 ? size(shard.bytes) : '–')],
        ['Replicas', shard => h('ul', { class: 'replicas' }, shard.replicas.map(replicaItem))],
      ], shards.slice(first, first + PAGE_SIZE), shard => shard.number),
      pager(page, first + PAGE_SIZE < shards.length ? first + PAGE_SIZE : null, { refreshes: false }),
    ];
  }))];
}

function stateOf({ problem, move }) {
  return [
    problem ? badge('critical', problem) : move ? badge('warning', 'moving') : badge('good', 'serving'),
    move?.from && [' from ', name(move.from)],
    move?.to && [' to ', name(move.to)],
  ];
}

function replicaItem({ nodeId, kind, words }) {
  return h('li', {}, nodeLabel(nodeId), ' ',
    TONES[kind] ? badge(TONES[kind], words) : h(kind === 'leader' ? 'strong' : 'small', {}, words));
}
