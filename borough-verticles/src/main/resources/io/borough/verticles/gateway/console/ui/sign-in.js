// The form that asks for a token.
import { invalid } from '../gateway/api.js';
import { changing } from './actions.js';
import { field, form, h, heading, textInput } from './dom.js';
import { failed } from './states.js';

/** Returns the page that passes a token to `enter`. */
export function signInForm(enter, reason) {
  const token = textInput({ id: 'token', type: 'password', required: true });
  const outcome = h('div', {}, reason && h('p', { class: 'notice warning', role: 'alert' }, reason));
  const submit = changing(outcome, () => {
    if (!/^[ -~]+$/.test(token.value.trim())) {
      throw invalid('a token consists of printable ASCII characters');
    }
    return enter(token.value.trim());
  }, failure => failed(failure, null, failure.status === 401 ? 'Check that you have copied all of it.' : undefined));
  return h('main', { class: 'sign-in' }, form({ class: 'card' }, submit,
    h('img', { src: 'icon.svg', alt: '', width: 40, height: 40 }),
    heading('Sign in to Borough'),
    field('Token', token, ['The token stays in the memory of this tab, so a reload asks for it again. ',
      h('code', {}, 'borough token new'), ' makes one.']),
    outcome,
    h('button', { class: 'solid' }, 'Sign in')));
}
