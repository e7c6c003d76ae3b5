// The partitions whose messages need attention, or wait.
import { firstPrefix } from '../gateway/access.js';
import { list } from '../gateway/api.js';
import { prefixForm } from '../partition/search.js';
import { duration, number } from '../text/format.js';
import { address } from '../ui/address.js';
import { badge, card, heading, link, name, tabs } from '../ui/dom.js';
import { empty, loaded, refusal } from '../ui/states.js';
import { PAGE_SIZE, pager, table } from '../ui/table.js';

export function outboxesPage(page) {
  const { prefix = firstPrefix(), all } = page.query;
  return [heading('Outboxes'), refusal('inspect') || card(null,
    prefixForm(prefix, typed => address(['outboxes'], { prefix: typed, all })),
    tabs('Which outboxes', [
      ['Needing attention', address(['outboxes'], { prefix }), !all],
      ['All with messages', address(['outboxes'], { prefix, all: true }), Boolean(all)],
    ], 'choices'),
    loaded(page, () => outboxes(page, prefix, Boolean(all))))];
}

async function outboxes(page, prefix, all) {
  const { items, more } = await list(['outboxes'],
    { query: { prefix, all: all || null, after: page.query.after, limit: PAGE_SIZE }, signal: page.signal });
  const counted = (value, tone) => (value > 0 ? badge(tone, number(value)) : '0');
  return [
    items.length === 0
      ? empty(all ? 'No message waits here.' : 'No outbox here has a dead letter or a stuck message.')
      : table('Outboxes', [
        ['Sender', item => link(address(['partitions', item.partition, 'messages']), name(item.partition))],
        ['Dead letters', item => counted(item.deadLetters, 'critical')],
        ['Stuck queues', item => counted(item.stuckQueues, 'warning')],
        ['Size', item => number(item.size)],
        ['Oldest', item => (item.oldestMs > 0 ? duration(item.oldestMs) : '–')],
      ], items),
    pager(page, more ? items.at(-1).partition : null),
  ];
}
