// Follows a response without an end, and connects again when it breaks.
import { disconnected, lines } from './api.js';

const FIRST_DELAY_MS = 250;
const LONGEST_DELAY_MS = 4_000;
/** About ten minutes. The user is then offered a button. */
const MOST_ATTEMPTS = 150;

/**
 * Passes each line of a route to `onLine`, until the signal aborts or a failure is final.
 *
 * @param query returns the parameters of the next attempt
 * @param silenceMs how long the route may send nothing before its node counts as lost
 * @param onFailure gets each failure, and whether another attempt follows
 */
export async function follow(path, { query = () => ({}), silenceMs, onLine, onFailure, signal }) {
  for (let attempt = 0; !signal.aborted; attempt++) {
    const silent = new AbortController();
    let timer = setTimeout(() => silent.abort(), silenceMs);
    let failure = disconnected();
    try {
      for await (const line of lines(path, { query: query(), signal: AbortSignal.any([signal, silent.signal]) })) {
        clearTimeout(timer);
        timer = setTimeout(() => silent.abort(), silenceMs);
        attempt = 0;
        if (!signal.aborted) {
          onLine(line);
        }
      }
    } catch (cause) {
      failure = cause;
    }
    clearTimeout(timer);
    silent.abort();
    const retries = Boolean(failure.mayPass) && attempt < MOST_ATTEMPTS;
    if (!signal.aborted) {
      onFailure(failure, retries);
    }
    if (!retries) {
      return;
    }
    await new Promise(resolve => setTimeout(resolve, Math.min(LONGEST_DELAY_MS, FIRST_DELAY_MS * 2 ** attempt)));
  }
}
