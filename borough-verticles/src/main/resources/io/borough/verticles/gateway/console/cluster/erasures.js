// The erasures of the cluster or of one partition, and what they have left where.
import { firstPrefix } from '../gateway/access.js';
import { json } from '../gateway/api.js';
import { visible } from '../text/bytes.js';
import { localTime, sentence } from '../text/format.js';
import { address } from '../ui/address.js';
import { badge, card, h, heading, link, name } from '../ui/dom.js';
import { empty, loaded, refusal } from '../ui/states.js';
import { PAGE_SIZE, pager, table } from '../ui/table.js';

const SHOWN_HASH_DIGITS = 12;

export function erasuresPage(page) {
  return [heading('Erasures'),
    refusal('inspect') || card(null, loaded(page, () => erasures(page, ['erasures'], { prefix: firstPrefix() })))];
}

export function erasuresPart(page) {
  return card(null, loaded(page, () => erasures(page, ['partitions', page.partition, 'erasures'])));
}

async function erasures(page, path, query) {
  const all = (await json(path, { query, signal: page.signal }))
    .reverse().sort((a, b) => Boolean(a.completed) - Boolean(b.completed));
  const first = Math.max(0, Number(page.query.after) || 0);
  return [
    all.length === 0 ? empty('No erasure is recorded.') : table('Erasures', [
      ['Partition', partitionOf],
      ['Erased', erasure => localTime(erasure.time)],
      ['State', erasure => (erasure.completed ? badge('good', 'complete') : badge('warning', 'open'))],
      ['Remaining', remainsOf],
    ], all.slice(first, first + PAGE_SIZE)),
    pager(page, first + PAGE_SIZE < all.length ? first + PAGE_SIZE : null),
  ];
}

function partitionOf({ partition, nameHash }) {
  return partition ? link(address(['partitions', partition, 'erasures']), name(partition))
    : h('code', {}, `sha256:${nameHash.slice(0, SHOWN_HASH_DIGITS)}`);
}

function remainsOf({ completed, remaining, backups }) {
  if (!completed) {
    return remaining.map(each => h('div', {}, sentence(visible(each))));
  } else if (!backups) {
    return 'Perhaps bytes in backups, whose target cannot be read.';
  }
  return backups.length === 0 ? 'Nothing.' : `Bytes in the backups ${backups.join(', ')}.`;
}
