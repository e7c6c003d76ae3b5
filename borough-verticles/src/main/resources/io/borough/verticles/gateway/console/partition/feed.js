// The changes of a partition as they happen, newest first.
import { follow } from '../gateway/follow.js';
import { fromBase64 } from '../text/bytes.js';
import { reload } from '../ui/address.js';
import { badge, card, h, hint, time, update } from '../ui/dom.js';
import { empty, failed, loading } from '../ui/states.js';
import { PAGE_SIZE, table } from '../ui/table.js';
import { PREVIEW_BYTES, entryLink } from './entries.js';
import { keyName, preview } from './value.js';

/** A feed without changes sends its cursor every 15 seconds. */
const SILENCE_MS = 35_000;
/** A busy partition is shown at most so often. */
const SHOWN_EVERY_MS = 200;

export function feedPart(page) {
  const feed = { changes: [], seen: 0, cursor: null, failure: null, retries: false, connection: null, isPaused: false };
  const state = h('div');
  const rows = h('div', { id: 'changes' });
  const toggle = h('button', { id: 'pause', type: 'button' });
  let timer = null;
  const show = () => {
    timer = null;
    update(toggle, feed.isPaused ? 'Go on' : 'Pause');
    update(state, feed.failure && failed(feed.failure, !feed.retries && reload,
      feed.retries ? 'The feed goes on where it stopped as soon as it can.' : 'Trying again begins a new feed.'));
    update(rows, changesOf(feed));
  };
  const changed = () => { timer ??= setTimeout(show, SHOWN_EVERY_MS); };
  const reconnect = () => { // a hidden tab gives its connection back, of which a browser has few
    feed.connection?.abort();
    feed.connection = feed.isPaused || document.hidden ? null : connect(page, feed, changed);
    show();
  };
  toggle.onclick = () => {
    feed.isPaused = !feed.isPaused;
    reconnect();
  };
  document.addEventListener('visibilitychange', reconnect, { signal: page.signal });
  reconnect();
  return card(null, h('div', { class: 'actions' }, toggle,
    hint(`The last ${PAGE_SIZE} changes since you opened this page. It goes on where you pause it.`)), state, rows);
}

function connect(page, feed, changed) {
  const connection = new AbortController();
  follow(['partitions', page.partition, 'changes'], {
    query: () => ({ after: feed.cursor, valueBytes: PREVIEW_BYTES }),
    silenceMs: SILENCE_MS,
    signal: AbortSignal.any([page.signal, connection.signal]),
    onLine: line => {
      const write = { partition: line.partition, time: line.time, revision: line.revision };
      const changes = (line.changes ?? []).slice(-PAGE_SIZE).map(change => ({ ...change, ...write, id: feed.seen++ }));
      feed.changes = [...changes.reverse(), ...feed.changes].slice(0, PAGE_SIZE);
      Object.assign(feed, { cursor: line.cursor, failure: null });
      changed();
    },
    onFailure: (failure, retries) => {
      Object.assign(feed, { failure, retries });
      changed();
    },
  });
  return connection;
}

function changesOf(feed) {
  if (feed.changes.length === 0) {
    return feed.cursor ? empty('Nothing has changed yet. Each write appears here when it is committed.')
      : !feed.failure && feed.connection && loading('Connecting…');
  }
  return table('Changes', [
    ['Key', keyOf],
    ['Change', change => badge(change.kind === 'put' ? 'good' : 'warning', change.kind)],
    ['Value', change => (change.kind === 'put' ? preview({ ...change, value: fromBase64(change.value) }) : '–')],
    ['Revision', change => h('span', { class: 'figure' }, change.revision)],
    ['Time', change => time(change.time)],
  ], feed.changes, change => change.id);
}

/** Returns the bounds of a clear in words. */
export function rangeOf({ gte, lt }) {
  return ['from ', gte ? keyName(gte) : 'the start', lt === undefined ? ' to the end' : [' to before ', keyName(lt)]];
}

function keyOf({ partition, kind, key, gte, lt }) {
  if (kind === 'clear') {
    return rangeOf({ gte, lt });
  }
  return kind === 'dropped' ? 'all keys' : entryLink(partition, key);
}
