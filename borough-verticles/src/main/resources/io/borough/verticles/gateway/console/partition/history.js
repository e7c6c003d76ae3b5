// The last writes of a partition, newest first, with the fields that they have changed.
import { json } from '../gateway/api.js';
import { fromBase64, visible } from '../text/bytes.js';
import { count, size } from '../text/format.js';
import { address } from '../ui/address.js';
import { badge, card, h, hint, link, name, time } from '../ui/dom.js';
import { empty, loaded } from '../ui/states.js';
import { table } from '../ui/table.js';
import { rangeOf } from './feed.js';
import { formatOf, preview, stateKey, valueBlock } from './value.js';

/** A longer value is folded. */
const LINE_BYTES = 120;
/** The id of a request that its caller has not named, which tells a reader nothing. */
const GENERATED_ID = /^00[0-9a-f]{48}$/;

export function historyCard(page) {
  return card('History', loaded(page, () => history(page)),
    hint('The command ', h('code', {}, 'borough history'), ' goes further back, and has timers, messages and tasks '
      + 'too. It reads the backups of the log.'));
}

async function history({ partition, signal }) {
  const { since, writes } = await json(['partitions', partition, 'history'], { signal });
  return h('div', { id: 'history' },
    writes.length === 0 ? empty('No recent write is known.') : table('History', [
      ['Time', write => [time(write.time), hint(`revision ${write.revision}`)]],
      ['Cause', causeOf],
      ['Changes', ({ changes, changeCount }) => [changes.map(changeOf), rest(changeCount, changes, 'more change')]],
    ], writes),
    hint(since ? ['This history reaches back to ', time(since), '. '] : 'This history is empty. ',
      'It has the last writes of entries that the leader of the shard still holds in memory.'));
}

function causeOf({ sender, task, timer, requestId }) {
  if (sender !== undefined) {
    return ['message from ', link(address(['partitions', sender]), name(sender))];
  } else if (task !== undefined || timer !== undefined) {
    return [task !== undefined ? 'result of task ' : 'timer ', name(task ?? timer)];
  }
  return requestId === undefined ? '–' : ['request', !GENERATED_ID.test(requestId) && hint(name(requestId))];
}

function changeOf(change) {
  const subject = change.kind === 'clear' ? rangeOf(change) : change.kind === 'dropped' ? 'all keys'
    : h('strong', {}, stateKey(change, true));
  return h('div', { class: 'change' }, subject, ' ',
    change.kind !== 'put' ? badge('warning', change.kind) : change.fields ? fieldsOf(change) : valueOf(change));
}

function fieldsOf({ fields, fieldCount }) {
  const text = (value, tone) => (value === undefined ? h('small', {}, 'absent')
    : h('bdi', { class: `name ${tone}` }, visible(value)));
  const lines = fields.map(({ path, before, after }) => h(path ? 'div' : 'span', { class: 'changed' },
    path && [h('bdi', { class: 'name' }, visible(path)), ' '], text(before, 'critical'), ' → ', text(after, 'good')));
  return fieldCount === 0 ? h('small', {}, 'unchanged') : [lines, rest(fieldCount, fields, 'more field')];
}

/** Returns the value of a put that was not compared: its former value is unknown, or one of the two is no JSON. */
function valueOf(change) {
  if (change.value === undefined) {
    return h('small', {}, 'set by a write that is too large to show');
  }
  const value = fromBase64(change.value);
  const isWhole = value.length === change.size;
  return change.size <= LINE_BYTES ? ['= ', preview({ value, size: change.size })]
    : h('details', {}, h('summary', {}, `set to ${size(change.size)}`), valueBlock(value, formatOf(value, isWhole)),
      !isWhole && hint('These are its first 4 KiB.'));
}

function rest(total, shown, noun) {
  return total > shown.length && hint(`and ${count(total - shown.length, noun)}`);
}
