// The runs of a pattern by state, and the orders for all of them. The gateway does a bounded part in each request.
import { access, firstPrefix } from '../gateway/access.js';
import { json, posted } from '../gateway/api.js';
import { cluster } from '../gateway/cluster.js';
import {
  ORDER_TIMEOUT_MS, RESTART_EFFECT, cancelButton, causeOf, repairButton, runLink, stateOf,
} from '../partition/run.js';
import { nameText } from '../text/bytes.js';
import { count, number } from '../text/format.js';
import { actionButton, announce, confirmByName } from '../ui/actions.js';
import { address, go } from '../ui/address.js';
import { card, field, fill, form, h, heading, hint, link, name, tabs, textInput, time, update } from '../ui/dom.js';
import { empty, failed, failedChange, live, refusal } from '../ui/states.js';
import { PAGE_SIZE, pager, table } from '../ui/table.js';

const MAX_UNANSWERED = 16; // runs in a row, after which the workflow probably has no actor
const STATES = ['Blocked', 'Running', 'Undoing', 'Failed', 'Cancelled', 'Succeeded'];
const ORDERS = new Map([
  ['BLOCKED', {
    verb: 'Retry', done: 'Retried', effect: 'Uncertain steps and failed undos begin again under their former ids.',
  }],
  ['FAILED', { verb: 'Restart', done: 'Restarted', effect: `Each begins anew with its input. ${RESTART_EFFECT}` }],
]);
const MOST_STEPS = 3;

/** Guesses the pattern of a run's workflow from its name, within what the user's token opens. */
export function patternOf(partition) {
  const opened = access.prefixes?.find(prefix => partition.startsWith(prefix)) ?? '';
  return `${partition.slice(0, Math.max(opened.length, partition.indexOf('/') + 1))}*`;
}

export function patternLinks(patterns, state) {
  return [...new Set(patterns)].sort()
    .map((pattern, i) => [i > 0 && ', ', link(address(['runs'], { pattern, state }), name(pattern))]);
}

export function runsPage(page) {
  const { pattern, state } = page.query;
  const input = textInput({ id: 'pattern', type: 'search', value: pattern ?? firstPrefix() });
  const search = () => go(address(['runs'], { pattern: input.value.replace(/\*?$/, '*'), state }));
  return [heading('Runs of workflows'), card(null,
    live(page, () => workflows(page)),
    form({ class: 'inline', role: 'search' }, search,
      field('Pattern of the workflow', input), h('button', { class: 'solid' }, 'Search')),
    refusal('read') ?? (pattern ? runs(page) : empty('Choose or enter a pattern such as ', h('code', {}, 'order/*'),
      ', or read every partition of ', patternLinks((access.prefixes ?? ['']).map(each => `${each}*`), state), '.')))];
}

/** Returns a link for each pattern that a node has deployed as a workflow. One of a whole name has a single run. */
function workflows({ query: { pattern, state } }) {
  const known = [...new Set(cluster.status?.nodes.flatMap(node => node.workflows ?? []))].sort();
  return known.length > 0 && h('div', { id: 'workflows' }, h('h2', {}, 'Deployed workflows'),
    h('nav', { class: 'choices', 'aria-label': 'Deployed workflows' }, known.map(each => h('a', {
      href: each.endsWith('*') ? address(['runs'], { pattern: each, state }) : address(['partitions', each, 'steps']),
      'aria-current': each === pattern && 'page',
    }, name(each)))));
}

function runs(page) {
  const { pattern, state } = page.query;
  const choice = (label, chosen) => [label, address(['runs'], { pattern, state: chosen }), chosen === state];
  const content = h('div');
  showList(page, content);
  return h('div', { id: 'runs' },
    tabs('States', [choice('All'), ...STATES.map(label => choice(label, label.toUpperCase()))], 'choices'), content);
}

/** Calls `step` until it returns false, the user stops it or the page is left. `box` has the button meanwhile. */
async function repeat(page, box, text, step) {
  let stopped = false;
  const stop = event => {
    stopped = true;
    event.target.textContent = 'Stopping…';
  };
  fill(box, h('div', { class: 'actions search' },
    h('span', { class: 'hint', role: 'status' }, text), h('progress', { 'aria-label': text }),
    h('button', { id: 'stop', type: 'button', onclick: stop }, 'Stop')));
  for (let more = true; more && !stopped && !page.signal.aborted;) {
    more = await step();
  }
}

/** Fills `content` with a page of the list, below the `report` of an order. */
async function showList(page, content, report) {
  const { pattern, state } = page.query;
  const [progress, outcome, rows] = [h('div'), h('div'), h('div')];
  const found = [];
  let { after } = page.query;
  fill(content, report, progress, outcome, rows);
  try {
    await repeat(page, progress, 'Searching…', async () => {
      const query = { pattern, state, after, limit: PAGE_SIZE - found.length };
      const part = await json(['runs'], { query, signal: page.signal });
      found.push(...part.runs);
      after = part.next ?? null;
      update(rows, found.length > 0 && runsTable(page, found, outcome));
      return after !== null && found.length < PAGE_SIZE;
    });
    fill(progress, found.length === 0 ? none(page, after) : h('div', { class: 'actions search' },
      h('span', { class: 'hint', role: 'status' }, count(found.length, 'run'),
        (after !== null || 'after' in page.query) && ' on this page'),
      ORDERS.has(state) && orderButton(page, ORDERS.get(state), content)));
    content.append(pager(page, after));
  } catch (failure) {
    if (!page.signal.aborted) {
      fill(progress, failed(failure, failure.mayPass && (() => showList(page, content, report))));
    }
  }
}

function none({ query }, next) {
  return next !== null ? empty('The search was stopped before it found a run. The next page goes on with it.')
    : empty(name(query.pattern), ' has no ', query.after && 'further ', query.state?.toLowerCase(), ' runs.');
}

function runsTable(page, found, outcome) {
  return table('Runs', [
    ['Run', run => [runLink(run.partition), run.parent && hint('child of ', runLink(run.parent))]],
    ['State', run => [stateOf(run), (run.blockedBy ?? run.failure) && hint(causeOf(run.blockedBy ?? run.failure))]],
    ['Open steps', openSteps],
    ['Started', run => time(run.started)],
    ['Action', run => actionsOf(page, run, outcome)],
  ], found, run => run.partition);
}

function actionsOf(page, run, outcome) {
  const buttons = [repairButton(page, run, outcome), cancelButton(page, run)].filter(Boolean);
  return buttons.length === 0 ? '–' : h('div', { class: 'actions' }, buttons);
}

function openSteps({ open }) {
  return open.length === 0 ? '–' : [open.slice(0, MOST_STEPS).map((step, i) => [i > 0 && ', ', name(step)]),
    open.length > MOST_STEPS && ` and ${open.length - MOST_STEPS} more`];
}

function orderButton(page, order, content) {
  const { pattern, state } = page.query;
  const verb = `${order.verb} all`;
  return actionButton(verb, 'settle', () => confirmByName(page, {
    title: [`${verb} ${state.toLowerCase()} runs of `, name(pattern), '?'],
    effect: `This includes the runs of other pages. ${order.effect} Stay on this page until it is done.`,
    target: nameText(pattern),
    verb,
    change: () => { orderAll(page, order, content); }, // the dialog closes, and the page shows the progress
  }), { id: 'order-all' });
}

async function orderAll(page, order, content) {
  const [report, progress] = [h('div', { id: 'report' }), h('div')];
  const total = { done: 0, refused: 0, refusals: [] };
  const summary = () => `${order.done} ${count(total.done, 'run')}.`
    + (total.refused === 0 ? '' : ` ${count(total.refused, 'run has', 'runs have')} refused or not answered.`);
  let after; // null at the end
  let unanswered = 0;
  fill(content, report, progress);
  try {
    await repeat(page, progress, 'Sending the orders…', async () => {
      const query = { pattern: page.query.pattern, after, timeoutMs: ORDER_TIMEOUT_MS };
      const part = await posted(['runs', order.verb.toLowerCase()], { query });
      total.done += part.done.length;
      total.refused += part.refused.length;
      total.refusals = [...total.refusals, ...part.refused].slice(0, PAGE_SIZE);
      after = part.next ?? null;
      update(report, reportOf(summary(), total));
      const isSilent = part.done.length === 0 && part.refused.every(each => each.reason === 'TIMEOUT');
      unanswered = isSilent ? unanswered + part.refused.length : 0;
      return after !== null && unanswered < MAX_UNANSWERED;
    });
  } catch (failure) {
    report.append(failedChange(failure));
  }
  const rest = after !== null && ' The orders have stopped before the end of the pattern.';
  if (page.signal.aborted) {
    announce(summary(), rest);
  } else {
    await showList(page, content, [report, rest && h('p', { class: 'notice warning', role: 'status' }, rest)]);
  }
}

function reportOf(summary, { refused, refusals }) {
  return h('div', { class: `notice ${refused > 0 ? 'warning' : 'good'}` },
    h('p', { role: 'status' }, summary),
    refusals.map(each => h('p', {}, runLink(each.partition), ' ', causeOf(each))),
    refused > refusals.length && h('p', {}, `${number(refused - refusals.length)} more are not shown.`));
}
