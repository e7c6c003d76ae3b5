// The run of a workflow, as its partition stores it, and the dialog that settles one of its steps.
import { invalid, request } from '../gateway/api.js';
import { fromBase64, jsonProblem, nameText, toText } from '../text/bytes.js';
import { actionButton, announce, confirmByName } from '../ui/actions.js';
import { leave } from '../ui/address.js';
import { badge, card, facts, field, h, hint, name, textInput, time } from '../ui/dom.js';
import { empty, loaded } from '../ui/states.js';
import { PAGE_SIZE, pager, table } from '../ui/table.js';
import { failureText } from './schedule.js';
import { read, scan } from './store.js';

const STEP_KEYS = ':steps/';
/** A run has at most 1,000 steps and their undos. */
const MAX_STEPS = 2_000;
/** A run's value holds up to three failures, each with a body of 64 KiB. */
const MAX_VALUE_BYTES = 256 * 1024;
const TONES = {
  SUCCEEDED: 'good', UNDOING: 'warning', FAILED: 'warning', REFUSED: 'warning', BLOCKED: 'critical',
  UNCERTAIN: 'critical',
};

/** Returns the partition's run, or null. A plain actor may have another value under the same key. */
export async function readRun(page) {
  const entry = await read(page, btoa(':run'), 0, MAX_VALUE_BYTES);
  const run = entry && parsed(toText(entry.value));
  return run?.format === 1 && typeof run.state === 'string' && 'version' in run && 'open' in run ? run : null;
}

function parsed(text) {
  return text === null || jsonProblem(text) ? null : JSON.parse(text);
}

/** The revision and the result, which is the last field, are taken as text, because parsing rounds long numbers. */
function stepOf(entry) {
  const text = toText(entry.value);
  const step = parsed(text);
  const number = Number(toText(fromBase64(entry.key))?.slice(STEP_KEYS.length));
  return typeof step?.name !== 'string' ? { number, name: '', kind: '', state: 'UNREADABLE' } : {
    ...step,
    number,
    revision: /"revision":(\d+)/.exec(text)?.[1],
    result: 'result' in step && /,"result":(.*)}$/s.exec(text)?.[1],
  };
}

function isOpen({ state, undoes }) {
  return state === 'OPEN' || state === 'UNCERTAIN' || (state === 'REFUSED' && undoes > 0);
}

export function stepsPart(page) {
  return loaded(page, async () => {
    const run = await readRun(page);
    if (!run) {
      return card(null, empty('This partition has no run of a workflow: none was started, or it has been cleared.'));
    }
    const { entries } = await scan(page, { prefix: btoa(STEP_KEYS), limit: MAX_STEPS, valueBytes: MAX_VALUE_BYTES });
    const steps = entries.map(stepOf);
    const open = steps.filter(isOpen);
    const ended = steps.filter(step => !isOpen(step));
    const first = Math.max(0, Number(page.query.after) || 0);
    return [
      card('Run',
        facts([['State', stateOf(run)], ['Version', String(run.version)], ['Started', time(run.started)],
          ['Deadline', time(run.deadline)], ['Ended', time(run.ended)]]),
        notice('critical', 'Blocked by', run.blockedBy),
        notice('warning', 'Failure', run.failure),
        notice('warning', 'Refused settlement', run.refusedSettlement)),
      open.length > 0
        && card('Open steps', table('Open steps', [...COLUMNS, ['Action', step => settleButton(page, step)]], open)),
      card('Ended steps',
        ended.length === 0 ? empty('No step has ended.')
          : table('Ended steps', [...COLUMNS, ['Ended', step => time(step.ended)]],
            ended.slice(first, first + PAGE_SIZE)),
        pager(page, first + PAGE_SIZE < ended.length ? first + PAGE_SIZE : null)),
    ];
  });
}

const COLUMNS = [
  ['Step', step => [`${step.number}. `, name(step.name)]],
  ['Kind', step => [step.kind.toLowerCase(), step.method && [' ', name(step.method)],
    step.partition && [' of ', name(step.partition)]]],
  ['State', step => [stateOf(step), step.settled && [' ', badge('plain', 'settled')],
    step.result && hint(failureText(step.result)), step.failure && hint(causeOf(step.failure)),
    isOpen(step) && step.until && hint('until ', time(step.until))]],
  ['Began', step => time(step.began)],
];

function stateOf({ state }) {
  return badge(TONES[state] ?? 'plain', nameText(state.toLowerCase()));
}

function causeOf({ reason, step, message = '' }) {
  return [name(reason), step && [' at ', name(step)], ': ', failureText(message)];
}

function notice(tone, label, cause) {
  return cause && h('div', { class: `notice ${tone}` }, h('p', {}, h('strong', {}, label), ' ', causeOf(cause)));
}

/** A wait without a timeout ends only by its signal. */
function settleButton(page, step) {
  return (step.method || step.until) && actionButton('Settle', 'settle', () => settle(page, step),
    { class: 'danger', 'aria-label': `Settle step ${nameText(step.name)}` });
}

function settle(page, step) {
  const result = textInput({ id: 'result', rows: 3 }, 'textarea');
  const failure = textInput({ id: 'failure' });
  const hasOutcome = step.method && !step.undoes;
  confirmByName(page, {
    title: 'Settle this step?',
    effect: hasOutcome ? 'Find out what has really happened, and fill in one field. The run continues with that '
        + 'outcome for good, and ignores a later answer. A running attempt may still have its effect.'
      : step.undoes ? 'Undo the step by hand first. The run then counts it as undone.'
        : 'The run continues as if the time of the step were up.',
    fields: hasOutcome && [
      field('Result, if it has had its effect', result, 'JSON; null for a step without a result.'),
      field('Failure, if it has had none', failure, 'A status and a reason, such as 402:DECLINED.')],
    target: nameText(step.name),
    verb: 'Settle the step',
    change: async () => {
      await request('POST', ['partitions', page.partition, 'steps', String(step.number), 'settle'], {
        query: { revision: step.revision, timeoutMs: 15_000 },
        headers: { 'Content-Type': 'application/json' },
        body: hasOutcome ? outcomeOf(result.value.trim(), failure.value.trim()) : '{"result":null}',
      });
      announce('Step ', name(step.name), ' was settled.');
      leave(page);
    },
  });
}

function outcomeOf(result, failure) {
  const [, status, reason] = /^([45]\d\d):(.+)$/.exec(failure) ?? [];
  if (Boolean(result) === Boolean(failure)) {
    throw invalid('give either a result or a failure');
  } else if (failure && !reason) {
    throw invalid('a failure is a status of 400 to 599, a colon and a reason');
  }
  const message = 'an operator has settled the step as failed';
  return result ? `{"result":${result}}` : JSON.stringify({ failure: { status: Number(status), reason, message } });
}
