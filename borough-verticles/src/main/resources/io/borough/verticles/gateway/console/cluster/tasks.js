// The names of tasks with their limits and their load, and the actions that pause and limit a name.
import { json, request } from '../gateway/api.js';
import { nameText } from '../text/bytes.js';
import { duration, number } from '../text/format.js';
import { actionButton, announce, askFor, changing, confirmByName } from '../ui/actions.js';
import { leave } from '../ui/address.js';
import { badge, card, field, h, heading, hint, name } from '../ui/dom.js';
import { empty, loaded, refusal } from '../ui/states.js';
import { pager, table } from '../ui/table.js';

const MAX_ATTEMPTS = 2 ** 31 - 1;
const DAY_SECONDS = 86_400;

export function tasksPage(page) {
  return [heading('Tasks'), refusal('inspect') ?? card(null, loaded(page, () => names(page)))];
}

async function names(page) {
  const tasks = await json(['task-limits'], { signal: page.signal });
  const outcome = h('div');
  return [
    outcome,
    tasks.length === 0 ? empty('There are none. An application adds them with ', h('code', {}, 'Borough.tasks'), '.')
      : table('Names of tasks', [
        ['Name', task => name(task.name)],
        ['State', stateOf],
        ['Rate', ({ rate }) => limit(rate, rate && ` per ${period(rate.perMs)}`)],
        ['At once', ({ maxRunning }) => limit(maxRunning)],
        ['Running', task => number(task.running)],
        ['Waiting', task => number(task.waiting)],
        ['Late by', task => (task.lateMs > 0 ? duration(task.lateMs) : '–')],
        ['Actions', task => actions(page, task, outcome)],
      ], tasks),
    pager(page, null),
  ];
}

function stateOf({ paused, registered }) {
  return paused ? badge('warning', 'paused') : registered ? badge('plain', 'active') : badge('warning', 'no function');
}

/** Returns a period exactly, which `duration` would round. */
function period(ms) {
  return ms % 60_000 === 0 && (ms < 3_600_000 || ms % 3_600_000 === 0) ? duration(ms) : `${ms / 1000} s`;
}

function limit(given, suffix) {
  return given ? [number(given.attempts), suffix, hint(given.source === 'code' ? 'by the code' : 'by an operator')]
    : 'no limit';
}

function actions(page, task, outcome) {
  const button = (id, label, purpose, action) => actionButton(label, 'operate', action,
    { id: `${id}-${encodeURIComponent(task.name)}`, 'aria-label': `${purpose} ${nameText(task.name)}` });
  const [verb, route, done] = task.paused ? ['Resume', 'resume', 'was resumed'] : ['Pause', 'pause', 'is paused'];
  const isSet = task.paused || [task.rate, task.maxRunning].some(each => each?.source === 'operator');
  return h('div', { class: 'actions wrapping' },
    button('pause', verb, verb, changing(outcome, () => change(page, task, 'POST', [route], done))),
    button('rate', 'Limit rate', 'Limit rate of', () => limitRate(page, task)),
    button('running', 'Limit running', 'Limit running attempts of', () => limitRunning(page, task)),
    isSet && button('reset', 'Reset', 'Reset', () => reset(page, task)));
}

async function change(page, task, method, route, done, body) {
  const response = await request(method, ['task-limits', task.name, ...route],
    body && { headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });
  const { unconfirmed } = await response.json();
  announce(name(task.name), ` ${done}.`,
    unconfirmed.length === 0 ? '' : ` These nodes have not confirmed it: ${unconfirmed.join(', ')}.`);
  leave(page);
}

function attemptsInput(value) {
  return h('input', { id: 'attempts', type: 'number', min: 1, max: MAX_ATTEMPTS, required: true, value });
}

function limitRate(page, task) {
  const attempts = attemptsInput(task.rate?.attempts);
  const seconds = h('input', {
    id: 'seconds', type: 'number', min: 0.001, max: DAY_SECONDS, step: 0.001, required: true,
    value: (task.rate?.perMs ?? 1000) / 1000,
  });
  askFor(page, {
    title: ['Limit the rate of ', name(task.name)],
    effect: 'The whole cluster begins so many attempts in each period. This replaces the code’s rate until a reset.',
    fields: [field('Attempts', attempts), field('Period in seconds', seconds)],
    verb: 'Set the limit',
    change: () => change(page, task, 'PUT', ['rate'], 'has a new rate',
      { attempts: attempts.valueAsNumber, perMs: Math.round(seconds.valueAsNumber * 1000) }),
  });
}

function limitRunning(page, task) {
  const attempts = attemptsInput(task.maxRunning?.attempts);
  askFor(page, {
    title: ['Limit the running attempts of ', name(task.name)],
    effect: 'The whole cluster runs so many attempts at once. This replaces the code’s limit until a reset.',
    fields: field('Attempts', attempts),
    verb: 'Set the limit',
    change: () => change(page, task, 'PUT', ['max-running'], 'has a new limit', { attempts: attempts.valueAsNumber }),
  });
}

function reset(page, task) {
  confirmByName(page, {
    title: 'Reset this name?',
    effect: 'Its pause and the operators’ limits end. Waiting tasks then begin as fast as the code allows.',
    target: nameText(task.name),
    verb: 'Reset',
    change: () => change(page, task, 'DELETE', [], 'was reset'),
  });
}
