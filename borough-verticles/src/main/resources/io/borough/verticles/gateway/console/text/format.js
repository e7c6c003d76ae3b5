// Numbers, sizes and times in words.

const SIZE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
const TIME_UNITS = [['d', 86_400_000], ['h', 3_600_000], ['min', 60_000], ['s', 1_000]];
const WHOLE = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3 });

export function number(value) {
  return (value >= 100 ? WHOLE : SHORT).format(value);
}

/** Returns a whole number, or its digits, with every digit: also beyond 2^53. */
export function exact(value) {
  return WHOLE.format(BigInt(value));
}

/** Returns a count with its noun, such as `1 shard` or `3 entries`. */
export function count(value, one, many = `${one}s`) {
  return `${number(value)} ${value === 1 ? one : many}`;
}

export function size(bytes) {
  const power = Math.min(SIZE_UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${number(bytes / 1024 ** power)} ${SIZE_UNITS[power]}`;
}

/** Returns a duration in its two largest units, such as `3 h 20 min`. */
export function duration(ms) {
  const first = TIME_UNITS.findIndex(([, length]) => ms >= length);
  if (first < 0) {
    return `${number(Math.max(0, ms))} ms`;
  }
  const [[unit, length], [nextUnit, nextLength] = []] = TIME_UNITS.slice(first);
  const rest = Math.floor(ms % length / nextLength);
  return `${number(Math.floor(ms / length))} ${unit}${rest > 0 ? ` ${rest} ${nextUnit}` : ''}`;
}

/** Returns a time in the browser's zone, such as `2025-11-03 10:15:30`. */
export function localTime(time) {
  const date = new Date(time);
  return Number.isNaN(date.getTime()) ? String(time) : date.toLocaleString('sv-SE');
}

/** Returns a message of the gateway as a sentence. */
export function sentence(message) {
  return /[.?!]$/.test(message) ? message : `${message}.`;
}
