// The shards with their arcs, sizes, replicas and moves, and the action that splits one. Problems come first.
import { request } from '../gateway/api.js';
import { cluster } from '../gateway/cluster.js';
import { visible } from '../text/bytes.js';
import { number, size } from '../text/format.js';
import { actionButton, announce, confirmByName } from '../ui/actions.js';
import { badge, card, h, heading, name } from '../ui/dom.js';
import { live } from '../ui/states.js';
import { PAGE_SIZE, pager, table } from '../ui/table.js';
import { nodeLabel } from './colors.js';
import { shardName, shardStates } from './replicas.js';

const TONES = { down: 'critical', behind: 'warning', arriving: 'warning' };
/** Below the time after which a request counts as unanswered. */
const SPLIT_TIMEOUT_MS = 15_000;

export function shardsPage(page) {
  const first = Math.max(0, Number(page.query.after) || 0);
  return [heading('Shards'), card(null, live(page, () => {
    const shards = shardStates().sort((a, b) => Boolean(b.problem) - Boolean(a.problem));
    return [
      cluster.status?.split && h('p', { class: 'notice plain' }, visible(cluster.status.split.message)),
      table('Shards', [
        ['Shard', shard => shardName(shard.number)],
        ['State', stateOf],
        ['Arc', shard => (shard.arc ? `${number(100 * shard.arc.share)}%` : '–')],
        ['Size', shard => (shard.bytes >= 0 ? size(shard.bytes) : '–')],
        ['Replicas', shard => h('ul', { class: 'replicas' }, shard.replicas.map(replicaItem))],
        ['Action', shard => shard.arc && actionButton('Split', 'operate', () => split(page, shard.number),
          { 'aria-label': `Split shard ${shard.number}` })],
      ], shards.slice(first, first + PAGE_SIZE), shard => shard.number),
      pager(page, first + PAGE_SIZE < shards.length ? first + PAGE_SIZE : null, { refreshes: false }),
    ];
  }))];
}

function split(page, shard) {
  confirmByName(page, {
    title: 'Split this shard?',
    effect: 'The upper half of its arc becomes a new shard, and the calls for that half wait for a moment. '
      + 'Shards cannot be merged again.',
    target: String(shard),
    verb: 'Split',
    change: async () => {
      const query = { timeoutMs: SPLIT_TIMEOUT_MS };
      const done = await request('POST', ['shards', String(shard), 'split'], { query });
      announce(`The upper half of shard ${shard} is now shard ${(await done.json()).newShard}.`);
    },
  });
}

function stateOf({ problem, move, splitting }) {
  const change = splitting ? 'splitting' : move && 'moving';
  return [
    problem ? badge('critical', problem) : change ? badge('warning', change) : badge('good', 'serving'),
    move?.remove && [' from ', name(move.remove)],
    move?.add && [' to ', name(move.add)],
  ];
}

function replicaItem({ nodeId, kind, words }) {
  return h('li', {}, nodeLabel(nodeId), ' ',
    TONES[kind] ? badge(TONES[kind], words) : h(kind === 'leader' ? 'strong' : 'small', {}, words));
}
