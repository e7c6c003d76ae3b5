// Buttons that change something, and the question that a destructive one asks first.
import { lack } from '../gateway/access.js';
import { field, fill, form, h, keepFocus, textInput } from './dom.js';
import { failedChange } from './states.js';

const ANNOUNCED_MS = 8_000;

/** Where the result of an action is shown for a moment, and read by a screen reader. */
export const announcements = h('div', { class: 'announcements', role: 'status' });

/** Ignores the second click of a double click, and a held Enter: either would act twice, or on the next target. */
export function ignoreRepeats() {
  const ignore = (type, isRepeat) => document.addEventListener(type, event => {
    if (isRepeat(event)) {
      event.preventDefault();
      event.stopPropagation();
    }
  }, { capture: true });
  ignore('click', event => event.detail > 1 && event.target.closest('button'));
  ignore('keydown', event => event.repeat && event.key === 'Enter' && !event.target.closest('textarea'));
}

export function announce(...children) {
  const message = h('p', {}, children);
  fill(announcements, message);
  setTimeout(() => message.remove(), ANNOUNCED_MS);
}

/**
 * Returns a button for an action. Without the permission it stays in reach of the keyboard, and says what is missing.
 *
 * @param attributes `aria-label` names the target, where a table has such a button in each row
 */
export function actionButton(label, permission, action, attributes = {}) {
  const reason = lack(permission);
  return h('button', {
    type: 'button',
    'aria-disabled': reason && 'true',
    title: reason,
    onclick: reason ? () => announce(reason) : action,
    ...attributes,
  }, label);
}

/** Returns a function that runs a change, one at a time, and shows its failure in `box`. */
export function changing(box, change, describe = failedChange) {
  let running = false;
  return async () => {
    if (running) {
      return;
    }
    running = true;
    keepFocus(box);
    fill(box, h('p', { class: 'hint', role: 'status' }, 'Sending… It cannot be called back.'));
    try {
      fill(box, await change());
    } catch (failure) {
      fill(box, describe(failure));
      box.scrollIntoView({ block: 'nearest' });
      if (!box.isConnected) { // the user has closed the dialog or left the page
        announce('An earlier action has failed. ', [...box.querySelectorAll('p')].map(each => `${each.textContent} `));
      }
    } finally {
      running = false;
    }
  };
}

/**
 * Opens a dialog that runs a destructive change when the user has typed its target's name.
 *
 * @param effect what the change does, in words
 * @param fields the controls that the change reads, if any
 * @param dismiss the label of the button that closes the dialog, where "Cancel" would mislead
 * @param target the name as it is shown, so that it can be typed
 */
export function confirmByName(page, { fields, target, verb, ...question }) {
  const submit = h('button', { class: 'danger solid', disabled: true }, verb);
  const input = textInput({ id: 'confirmation', oninput: () => { submit.disabled = input.value !== target; } });
  const confirmation = field(['Type ', h('bdi', { class: 'name' }, target), ' to confirm'], input);
  openDialog(page, { ...question, fields: [fields, confirmation] }, submit, () => input.value === target);
}

/** Opens a dialog like `confirmByName` for a change that can be undone, so that it asks only for its `fields`. */
export function askFor(page, question) {
  openDialog(page, question, h('button', { class: 'solid' }, question.verb), () => true);
}

function openDialog(page, { title, effect, fields, change, describe, dismiss = 'Cancel' }, submit, isConfirmed) {
  const outcome = h('div');
  const run = changing(outcome, async () => {
    await change();
    dialog.close();
  }, describe);
  const dialog = h('dialog', { 'aria-labelledby': 'question', 'aria-describedby': 'effect' },
    form({}, () => isConfirmed() && run(),
      h('h2', { id: 'question' }, title),
      h('p', { id: 'effect' }, effect),
      fields,
      outcome,
      h('div', { class: 'actions' },
        submit, h('button', { type: 'button', onclick: () => dialog.close() }, dismiss))));
  dialog.onclose = () => dialog.remove();
  page.signal.addEventListener('abort', () => dialog.close());
  document.body.append(dialog);
  dialog.showModal();
}
