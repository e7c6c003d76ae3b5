// The timers and the tasks of a partition. On each page the stuck ones come first.
import { list, request } from '../gateway/api.js';
import { nameText, visible } from '../text/bytes.js';
import { count, duration } from '../text/format.js';
import { actionButton, announce, confirmByName } from '../ui/actions.js';
import { leave } from '../ui/address.js';
import { badge, card, h, name, time } from '../ui/dom.js';
import { empty, loaded } from '../ui/states.js';
import { PAGE_SIZE, pager, table } from '../ui/table.js';

/** A failure's text may be as long as its author likes. */
const FAILURE_CHARACTERS = 500;

export function timersPart(page) {
  return card(null, listOf(page, {
    route: 'timers',
    label: 'Timers',
    none: ['This partition has no timers. A turn sets one with ', h('code', {}, 'setTimer'), '.'],
    cursorOf: timer => timer.id,
    columns: [
      ['Timer', timer => name(timer.id)],
      ['State', timer => stateOf(timer, 'set')],
      ['Due', timer => time(timer.due)],
      ['Repeats', timer => (timer.cron ? `${timer.cron} (${timer.zone})`
        : timer.everyMs ? `every ${duration(timer.everyMs)}` : 'no')],
    ],
  }));
}

export function tasksPart(page) {
  return card(null, listOf(page, {
    route: 'tasks',
    label: 'Tasks',
    none: ['This partition has no tasks. A task is listed until a turn has taken its result.'],
    cursorOf: task => task.key,
    columns: [
      ['Task', task => name(task.key)],
      ['Function', task => name(task.name)],
      ['State', task => stateOf(task, task.state.toLowerCase())],
      ['Started', task => time(task.started)],
      ['Action', task => actionButton('Cancel', 'write', () => cancel(page, task.key),
        { class: 'danger', 'aria-label': `Cancel task ${nameText(task.key)}` })],
    ],
  }));
}

/** Returns one page of a list below the partition. `parameter` says in the address where that page begins. */
export function listOf(page, { route, label, none, cursorOf, columns, valueBytes, parameter = 'after' }) {
  return loaded(page, async () => {
    const after = page.query[parameter];
    const { items, more } = await list(['partitions', page.partition, route],
      { query: { after, limit: PAGE_SIZE, valueBytes }, signal: page.signal });
    return [
      items.length === 0 ? empty(after === undefined ? none : 'There are no further ones.')
        : table(label, columns, items.toSorted((a, b) => Boolean(b.stuck) - Boolean(a.stuck))),
      pager(page, more ? cursorOf(items.at(-1)) : null, { parameter }),
    ];
  });
}

/** Returns the state of something that is tried again after a failure. */
export function stateOf({ stuck, failures, lastFailure, next }, otherwise) {
  return [
    stuck ? badge('critical', 'stuck') : failures > 0 ? badge('warning', 'failing') : badge('plain', otherwise),
    failures > 0 && h('p', { class: 'hint' }, `${count(failures, 'failure')}, next attempt at `, time(next), '. ',
      lastFailure && failureText(lastFailure)),
  ];
}

export function failureText(text) {
  return h('bdi', { class: 'name' }, visible(text.slice(0, FAILURE_CHARACTERS)),
    text.length > FAILURE_CHARACTERS && '…');
}

function cancel(page, key) {
  confirmByName(page, {
    title: 'Cancel this task?',
    effect: 'It is not tried again, and its result reaches no turn. What an attempt has done outside is not undone.',
    target: nameText(key),
    verb: 'Cancel the task',
    change: async () => {
      await request('DELETE', ['partitions', page.partition, 'tasks', key]);
      announce('Task ', name(key), ' was cancelled.');
      leave(page);
    },
  });
}
