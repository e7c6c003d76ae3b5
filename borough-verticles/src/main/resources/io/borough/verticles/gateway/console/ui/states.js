// What a part of a page shows while it loads, when it is empty, and when it has failed.
import { lack } from '../gateway/access.js';
import { Failure } from '../gateway/api.js';
import { cluster, watch } from '../gateway/cluster.js';
import { visible } from '../text/bytes.js';
import { sentence } from '../text/format.js';
import { fill, h, keepFocus, update } from './dom.js';

const ADVICE = {
  DISCONNECTED: 'Check that the node runs and can be reached, or open the console of another node.',
  FORBIDDEN: 'Sign in with a token that has the role and the prefix for this.',
  NO_QUORUM: 'A leader is usually elected within seconds. The page Cluster says whether nodes are missing.',
  NO_RING: 'The node has not joined its cluster yet. Its log says what it waits for.',
  OVERLOADED: 'Nothing was done. Wait a moment, and try again.',
};

export function loading(text = 'Loading…') {
  return h('p', { class: 'state loading', role: 'status' }, text);
}

export function empty(...children) {
  return h('p', { class: 'state empty' }, children);
}

/** Returns a failure in words, with what to do about it. */
export function failed(failure, retry, advice = ADVICE[failure.code]) {
  if (!(failure instanceof Failure)) {
    console.error(failure);
  }
  return h('div', { class: 'notice critical', role: 'alert' },
    h('p', {}, h('strong', {}, visible(failure.code ?? failure.name), ': '), sentence(visible(failure.message))),
    advice && h('p', {}, advice),
    retry && h('button', { type: 'button', onclick: retry }, 'Try again'));
}

/** Returns the failure of a change, which says so if the change may have happened all the same. */
export function failedChange(failure) {
  return failed(failure, null,
    failure.isUncertain ? 'The change may have taken effect. Look at the result before you repeat it.' : undefined);
}

/** Returns the refusal that the gateway would give for a permission, or null if the user has it. */
export function refusal(permission) {
  const reason = lack(permission);
  return reason && h('p', { class: 'state refused' }, `${reason} Sign in with a token that has it.`);
}

/** Returns an element that shows the result of `read`, or its failure with a button that tries again. */
export function loaded(page, read) {
  const box = h('div');
  const attempt = async () => {
    keepFocus(box);
    fill(box, loading());
    try {
      fill(box, await read());
    } catch (failure) {
      if (!page.signal.aborted) {
        fill(box, failed(failure, failure.mayPass && attempt));
      }
    }
  };
  attempt();
  return box;
}

/** Returns an element that shows the result of `render` whenever the cluster's state has changed. */
export function live(page, render) {
  const box = h('div', { class: 'live' });
  watch(page.signal, () => update(box, cluster.ring ? render()
    : cluster.failure ? empty('The state of the cluster is not known without a connection.') : loading()));
  return box;
}
