// The form that calls a method of the partition's service, or sends its handler a request.
import { beginning, invalid, json, request } from '../gateway/api.js';
import { jsonProblem, toHex, toText, visible } from '../text/bytes.js';
import { duration } from '../text/format.js';
import { changing } from '../ui/actions.js';
import { card, facts, field, fill, form, h, hint, name, textInput } from '../ui/dom.js';
import { empty, failed, failedChange, loaded } from '../ui/states.js';
import { WINDOW_BYTES, formatOf, valueBlock } from './value.js';

const UNCERTAIN = 'The call may have taken effect. Send it again unchanged, from this tab and while the cluster keeps '
  + 'its reply (ten minutes by default), and it takes effect only once.';
const MOST_UNSETTLED = 100;
/** How long the form reads a reply that is a stream. */
const READ_MS = 3_000;

/** The idempotency key of each call whose outcome is not known, oldest first. */
const unsettled = new Map();

export function callPart(page) {
  return card(null, loaded(page, async () =>
    callForm(page, await json(['partitions', page.partition, 'service'], { signal: page.signal }))));
}

function callForm(page, { service, pattern, methods }) {
  const isTyped = methods.length > 0;
  const method = isTyped
    ? h('select', { id: 'method' }, methods.map(each => h('option', { value: each.name }, each.name)))
    : textInput({ id: 'method' });
  const signature = h('p', { class: 'hint' });
  const body = textInput({ id: 'arguments', rows: 6 }, 'textarea');
  const read = h('input', { id: 'read', type: 'checkbox' });
  const outcome = h('div', { id: 'outcome' });
  if (isTyped) {
    method.onchange = () => {
      const chosen = methods[method.selectedIndex];
      fill(signature, name(signatureOf(chosen)));
      body.value = chosen.example === undefined ? '[]' : JSON.stringify(chosen.example, null, 2);
      read.checked = chosen.read;
    };
    method.onchange();
  }
  const send = changing(outcome,
    () => sentOnce(page, { method: method.value, body: body.value, isRead: read.checked, isTyped }),
    failure => (failure.isUncertain && isTyped && !read.checked ? failed(failure, null, UNCERTAIN)
      : read.checked ? failed(failure) : failedChange(failure)));
  return form({}, send,
    isTyped ? hint('The service ', name(service), ' answers for ', name(pattern), '.')
      : hint('This node knows no typed service for the partition. The request goes to its handler as you enter it.'),
    field(isTyped ? 'Method' : 'Method, if the handler has methods', method),
    signature,
    field('Arguments as JSON', body, 'One object as it is; several arguments, or one that is no object, in an array.'),
    h('label', { class: 'check' }, read, 'Only read, without a turn'),
    h('div', { class: 'actions' }, h('button', { id: 'send', class: 'solid' }, 'Send')),
    outcome);
}

function signatureOf(method) {
  const parameters = method.parameters.map(each => [each.type, each.name].filter(Boolean).join(' '));
  return `${method.returns} ${method.name}(${parameters.join(', ')})`;
}

function newKey() {
  return toHex(crypto.getRandomValues(new Uint8Array(16))).replaceAll(' ', '');
}

/** Sends a call with a new key, or with the key of the same call if that has had no final answer. */
async function sentOnce(page, call) {
  const id = JSON.stringify([page.partition, call]);
  const key = call.isRead ? null : unsettled.get(id) ?? newKey();
  unsettled.set(id, key);
  [...unsettled.keys()].slice(0, -MOST_UNSETTLED).forEach(old => unsettled.delete(old));
  try {
    const reply = await sent(page, { ...call, key });
    unsettled.delete(id);
    return reply;
  } catch (failure) {
    if (!failure.mayPass) {
      unsettled.delete(id);
    }
    throw failure;
  }
}

/** Sends a call, and returns its reply to show. */
async function sent({ partition }, { method, body, isRead, key, isTyped }) {
  const hasBody = body.trim() !== '';
  if (hasBody && jsonProblem(body)) {
    throw invalid(`the arguments are not JSON: ${jsonProblem(body)}`);
  } else if (!/^[ -~]*$/.test(method)) {
    throw invalid('the name of a method travels in a header, and so must be ASCII');
  }
  const headers = {
    ...(method && { 'Borough-Method': method }),
    ...(hasBody && { 'Content-Type': 'application/json' }),
    ...(isRead && { 'Borough-Read': 'true' }),
    ...(key && { 'Idempotency-Key': key }),
  };
  const start = performance.now();
  const response = await request('POST', ['partitions', partition, 'requests'],
    { headers, body: hasBody ? body : null });
  const tookMs = performance.now() - start;
  const { bytes: sentBack, cut } = await beginning(response, WINDOW_BYTES, READ_MS);
  const isWrapped = isTyped && !cut && /^\[.*\]$/s.test(toText(sentBack)); // as each result that is no object
  const bytes = isWrapped ? sentBack.subarray(1, -1) : sentBack;
  const revision = response.headers.get('Borough-Revision');
  return h('div', { role: 'status' }, h('h2', {}, 'Reply'),
    facts([
      ['Took', duration(tookMs)],
      ['Revision', revision && visible(revision)],
      ['Replayed', response.headers.get('Borough-Replayed') === 'true' && 'yes, this is the stored reply'],
    ]),
    bytes.length === 0 && !cut ? empty('The call has succeeded, and its reply has no body.')
      : valueBlock(bytes, formatOf(bytes, !cut), 0, 'Reply'),
    cut && hint('The reply goes on. The console reads its first 4 KiB, and for three seconds at most.'));
}
