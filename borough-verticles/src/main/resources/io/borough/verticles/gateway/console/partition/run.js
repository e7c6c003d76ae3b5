// What the list of runs and a run's page share: states, causes, and the buttons that act on a run.
import { request } from '../gateway/api.js';
import { nameText } from '../text/bytes.js';
import { actionButton, announce, askFor, changing, confirmByName } from '../ui/actions.js';
import { address, leave } from '../ui/address.js';
import { badge, link, name } from '../ui/dom.js';
import { failureText } from './schedule.js';

/** How long the gateway waits for a run to take an order: less than a request waits for the gateway. */
export const ORDER_TIMEOUT_MS = 15_000;
export const RESTART_EFFECT = 'All steps get new ids, so those without an undo take effect again.';

const TONES = {
  SUCCEEDED: 'good', UNDOING: 'warning', FAILED: 'warning', REFUSED: 'warning', GAVE_UP: 'warning',
  BLOCKED: 'critical', UNCERTAIN: 'critical',
};

/** Returns the state of a run or a step. */
export function stateOf({ state }) {
  return badge(TONES[state] ?? 'plain', nameText(state.toLowerCase().replace('_', ' ')));
}

export function causeOf({ reason, step, message = '' }) {
  return [name(reason), step && [' at ', name(step)], ': ', failureText(message)];
}

export function runLink(partition) {
  return link(address(['partitions', partition, 'steps']), name(partition));
}

/**
 * Returns the button that retries a blocked run or restarts a failed one, if any. `outcome` shows a refusal.
 *
 * @param hasStuckStep whether a step needs an operator, which a detached undo does before it blocks its run
 */
export function repairButton(page, run, outcome, hasStuckStep = false) {
  if (run.state === 'BLOCKED' || (hasStuckStep && !run.ended)) {
    return button('Retry', run, changing(outcome, () => order(page, run, 'retry', 'retried')));
  }
  const mayRestart = run.state === 'FAILED' && !run.parent && run.failure?.reason !== 'TERMINATED';
  return mayRestart && button('Restart', run, () => askFor(page, {
    title: ['Restart ', name(run.partition), '?'],
    effect: `The run begins anew with its input. ${RESTART_EFFECT}`,
    verb: 'Restart the run',
    change: () => order(page, run, 'restart', 'restarted'),
  }));
}

/** Calls the workflow's own `cancel`, which the application may have overridden to check its caller. */
export function cancelButton(page, run) {
  const { partition } = run;
  const ask = () => confirmByName(page, {
    title: 'Cancel this run?',
    effect: 'It begins no further step, cancels its children, and undoes the steps that have an undo. '
      + 'It cannot be continued.',
    target: nameText(partition),
    verb: 'Cancel the run',
    dismiss: 'Keep the run',
    change: async () => {
      await request('POST', ['partitions', partition, 'requests', 'cancel']);
      announce('The cancellation of ', name(partition), ' is stored.');
      leave(page);
    },
  });
  return !run.ended && !run.cancelled && run.state !== 'UNDOING'
    && actionButton('Cancel', 'call', ask, { 'aria-label': `Cancel ${nameText(partition)}` });
}

export function terminateButton(page, run) {
  return !run.ended && button('Terminate', run, () => confirmByName(page, {
    title: 'Terminate this run?',
    effect: 'It fails for good, and none of its steps is undone. Its tasks and children are cancelled, but a running '
      + 'attempt may still have its effect.',
    target: nameText(run.partition),
    verb: 'Terminate the run',
    change: () => order(page, run, 'terminate', 'terminated'),
  }), 'danger');
}

function button(verb, { partition }, action, style) {
  return actionButton(verb, 'settle', action, { class: style, 'aria-label': `${verb} ${nameText(partition)}` });
}

/** The id keeps the order from a run that has replaced the shown one. */
async function order(page, { partition, id }, action, done) {
  await request('POST', ['partitions', partition, 'run', action], { query: { id, timeoutMs: ORDER_TIMEOUT_MS } });
  announce('The run of ', name(partition), ` was ${done}.`);
  leave(page);
}
