// The page of one partition: where it lives, its parts, and the actions that drop and erase it.
import { erasuresPart } from '../cluster/erasures.js';
import { shardName } from '../cluster/replicas.js';
import { lack } from '../gateway/access.js';
import { json, request } from '../gateway/api.js';
import { nameText, visible } from '../text/bytes.js';
import { sentence } from '../text/format.js';
import { actionButton, announce, confirmByName } from '../ui/actions.js';
import { address, leave } from '../ui/address.js';
import { fill, h, heading, link, name, tabs } from '../ui/dom.js';
import { empty, refusal } from '../ui/states.js';
import { callPart } from './call.js';
import { entriesPart } from './entries.js';
import { feedPart } from './feed.js';
import { messagesPart } from './messages.js';
import { tasksPart, timersPart } from './schedule.js';
import { statePart } from './state.js';
import { readRun, stepsPart } from './steps.js';

/** Each part's label, the permission that it needs, and its content. */
const PARTS = new Map([
  ['state', ['State', 'read', statePart]],
  ['entries', ['Entries', 'read', entriesPart]],
  ['timers', ['Timers', 'read', timersPart]],
  ['messages', ['Messages', 'inspect', messagesPart]],
  ['tasks', ['Tasks', 'read', tasksPart]],
  ['feed', ['Live feed', 'read', feedPart]],
  ['call', ['Call', 'call', callPart]],
  ['erasures', ['Erasures', 'inspect', erasuresPart]],
  ['steps', ['Steps', 'read', stepsPart]],
]);

export function partitionPage(visited) {
  const [, partition, shown = 'state'] = visited.path;
  const page = { ...visited, path: ['partitions', partition, shown], partition };
  const [, permission, content] = PARTS.get(shown) ?? [];
  return [
    h('div', { class: 'title' }, heading(name(partition)), placement(page)),
    partTabs(page, shown),
    h('div', {},
      content ? refusal(permission) || content(page) : empty('A partition has no such part. Choose one above.')),
    h('div', { class: 'actions removal' },
      actionButton('Drop partition', 'write', () => drop(page), { id: 'drop', class: 'danger' }),
      actionButton('Erase partition', 'erase', () => erase(page), { id: 'erase', class: 'danger' })),
  ];
}

/** The last tab, Steps, is offered when the partition has a run. A failure to read shows in the part below. */
function partTabs(page, shown) {
  const all = tabs('Parts of the partition', [...PARTS].map(([part, [label]]) =>
    [label, address(['partitions', page.partition, part]), part === shown]));
  if (shown !== 'steps') {
    const steps = all.removeChild(all.lastChild);
    if (!lack('read')) {
      readRun(page).then(run => run && all.append(steps), () => {});
    }
  }
  return all;
}

function placement({ partition, signal }) {
  const line = h('p', { id: 'placement', class: 'hint' }, 'Looking for its shard…');
  json(['partitions', partition], { signal }).then(
    info => fill(line, link(address(['shards']), shardName(info.shard)),
      info.leader ? [', led by ', name(info.leader)] : ', without a leader'),
    failure => fill(line, `Its shard is not known: ${sentence(visible(failure.message))}`));
  return line;
}

function drop(page) {
  confirmByName(page, {
    title: 'Drop this partition?',
    effect: 'All its entries, timers and tasks are removed for good. Messages that it has sent are still delivered.',
    target: nameText(page.partition),
    verb: 'Drop partition',
    change: async () => {
      await request('DELETE', ['partitions', page.partition]);
      announce('Partition ', name(page.partition), ' was dropped.');
      leave(page, address(['partitions']));
    },
  });
}

function erase(page) {
  confirmByName(page, {
    title: 'Erase this partition?',
    effect: 'It is dropped, and its data leaves every replica, stored reply, feed and view. No restore brings it back. '
      + 'Its actor gets no turn to release what it holds. Messages that it has sent are still delivered.',
    target: nameText(page.partition),
    verb: 'Erase partition',
    change: async () => {
      await request('POST', ['partitions', page.partition, 'erasures']);
      announce('The erasure of ', name(page.partition), ' has begun.');
      leave(page, address(['partitions', page.partition, 'erasures']));
    },
  });
}
