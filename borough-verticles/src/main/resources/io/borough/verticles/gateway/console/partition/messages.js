// The dead letters and the outbox of a partition.
import { request } from '../gateway/api.js';
import { fromBase64 } from '../text/bytes.js';
import { duration, size } from '../text/format.js';
import { actionButton, announce, changing, confirmByName } from '../ui/actions.js';
import { address, leave } from '../ui/address.js';
import { card, h, hint, link, name, time } from '../ui/dom.js';
import { failureText, listOf, stateOf } from './schedule.js';
import { WINDOW_BYTES, formatOf, valueBlock } from './value.js';

export function messagesPart(page) {
  const outcome = h('div');
  return [
    card('Dead letters', outcome, listOf(page, {
      route: 'dead-letters',
      label: 'Dead letters',
      parameter: 'afterLetter',
      valueBytes: WINDOW_BYTES,
      none: 'There are none. A message that was refused, and could not be undone, would wait here for you.',
      cursorOf: letter => letter.number,
      columns: [
        ['Number', letter => h('span', { class: 'figure' }, letter.number)],
        ['Receiver', receiverOf],
        ['Message', contentOf],
        ['Refusal', letter => [
          refusalOf(letter), letter.undoFailure && hint('Not undone: ', failureText(letter.undoFailure)),
        ]],
        ['Actions', letter => letterActions(page, letter.number, outcome)],
      ],
    })),
    card('Outbox', listOf(page, {
      route: 'outbox',
      label: 'Outbox',
      valueBytes: WINDOW_BYTES,
      none: 'No message waits: each that this partition has sent has arrived.',
      cursorOf: message => message.cursor,
      columns: [
        ['Number', message => h('span', { class: 'figure' }, message.number)],
        ['Receiver', receiverOf],
        ['Message', contentOf],
        ['State', message => [
          stateOf(message, message.refusal ? 'returning' : message.due ? 'delayed' : 'queued'),
          message.refusal && hint(refusalOf(message)),
        ]],
        ['Waits', message => (message.due ? ['until ', time(message.due)] : `for ${duration(message.ageMs)}`)],
      ],
    })),
  ];
}

function receiverOf({ receiver }) {
  return link(address(['partitions', receiver]), name(receiver));
}

function refusalOf({ refusal }) {
  return [name(`${refusal.status} ${refusal.reason ?? ''}`), refusal.text && [': ', failureText(refusal.text)]];
}

function contentOf({ message }) {
  if (!message) {
    return h('small', {}, 'needs the role reader');
  }
  const method = Object.entries(message.headers).find(([header]) => header.toLowerCase() === 'borough-method')?.[1];
  const body = fromBase64(message.base64 ?? '');
  const isWhole = body.length === message.size;
  const title = [method && [name(method), ', '], size(message.size)];
  return body.length === 0 ? title : h('details', {}, h('summary', {}, title),
    valueBlock(body, formatOf(body, isWhole), 0, 'Body'), !isWhole && hint('These are its first 4 KiB.'));
}

function letterActions(page, number, outcome) {
  const letter = ['partitions', page.partition, 'dead-letters', number];
  const retry = changing(outcome, async () => {
    await request('POST', [...letter, 'retry']);
    announce(`Dead letter ${number} was sent again.`);
    leave(page);
  });
  const drop = () => confirmByName(page, {
    title: 'Drop this dead letter?',
    effect: 'The message is removed for good. The step that it stands for stays neither done nor undone.',
    target: number,
    verb: 'Drop the letter',
    change: async () => {
      await request('DELETE', letter);
      announce(`Dead letter ${number} was dropped.`);
      leave(page);
    },
  });
  return h('div', { class: 'actions' },
    actionButton('Retry', 'operate', retry, { 'aria-label': `Retry dead letter ${number}` }),
    actionButton('Drop', 'operate', drop, { class: 'danger', 'aria-label': `Drop dead letter ${number}` }));
}
