// Reads parts of a partition's entries, and changes an entry on condition of its revision.
import { lines, request } from '../gateway/api.js';
import { fromBase64 } from '../text/bytes.js';

/**
 * Reads entries in key order.
 *
 * @param query the parameters of the route, with bounds in base64
 * @returns `entries`, each with `key` in base64, the bytes asked for as `value`, and the value's `size`; and `more`
 */
export async function scan({ partition, signal }, query) {
  const found = { entries: [], more: false };
  for await (const line of lines(['partitions', partition, 'entries'], { query: { ...query, more: true }, signal })) {
    if ('more' in line) {
      found.more = line.more;
    } else {
      found.entries.push({ ...line, value: fromBase64(line.value) });
    }
  }
  return found;
}

/** Reads an entry with some bytes of its value. Returns undefined if the key is absent. */
export async function read(page, key, valueOffset, valueBytes) {
  return (await scan(page, { gte: key, lte: key, valueOffset, valueBytes })).entries[0];
}

/** Writes a value if the key has this revision, or without a revision if the key is absent. */
export function put({ partition }, key, value, { revision, ttlMs }) {
  const condition = revision ? { 'If-Match': `"${revision}"` } : { 'If-None-Match': '*' };
  return request('PUT', ['partitions', partition, 'entries', fromBase64(key)],
    { query: { ttlMs }, headers: { ...condition, 'Content-Type': 'application/octet-stream' }, body: value });
}

export function remove({ partition }, key, revision) {
  return request('DELETE', ['partitions', partition, 'entries', fromBase64(key)],
    { headers: { 'If-Match': `"${revision}"` } });
}
