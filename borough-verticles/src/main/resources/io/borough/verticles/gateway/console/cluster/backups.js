// The backups of the cluster, and the action that starts one.
import { json, request } from '../gateway/api.js';
import { cluster } from '../gateway/cluster.js';
import { visible } from '../text/bytes.js';
import { duration, sentence, size } from '../text/format.js';
import { actionButton, announce, changing } from '../ui/actions.js';
import { leave } from '../ui/address.js';
import { card, facts, h, heading, hint, name, time, update } from '../ui/dom.js';
import { empty, failed, live, loaded } from '../ui/states.js';
import { PAGE_SIZE, pager, table } from '../ui/table.js';

const PROGRESS_MS = 1_000;
const LIST_TIMEOUT_MS = 15_000;

export function lastBackup({ configured, ageSeconds }) {
  if (ageSeconds !== null && ageSeconds !== undefined) {
    return `${duration(Math.max(1, ageSeconds) * 1000)} ago`;
  }
  return configured ? 'none yet' : 'not set up';
}

export function backupsPage(page) {
  const outcome = h('div');
  const start = changing(outcome, async () => {
    announce(`Backup ${(await (await request('POST', ['backups'])).json()).wanted} was asked for.`);
    leave(page);
  });
  return [
    heading('Backups'),
    card(null,
      live(page, () => cluster.status && [
        facts([
          ['Last backup', lastBackup(cluster.status.backup)],
          ['Log backed up', lastBackup({ configured: 'log' in cluster.status.backup, ...cluster.status.backup.log })],
        ]),
        !cluster.status.backup.configured
          && hint('To make backups, give every node the option ', h('code', {}, 'backup.to'), ': a folder or S3.'),
        cluster.ring.resting && h('p', { class: 'notice warning' }, 'This cluster was restored, and its timers, ',
          'messages and tasks rest. Check its data, and then run ', h('code', {}, 'borough resume'), '.'),
      ]),
      h('div', { class: 'actions' },
        actionButton('Start a backup', 'operate', start, { id: 'back-up', class: 'solid' })),
      outcome,
      loaded(page, () => lastAttempt(page))),
    card('Complete backups', loaded(page, () => backups(page))),
  ];
}

/** Returns the progress or the failure of the last backup, which the cluster knows also without its target. */
async function lastAttempt(page) {
  const status = await json(['backups', 'status'], { signal: page.signal });
  const { failure, complete, cleanupFailure, log } = status;
  return [
    isUnderWay(status) && progress(page, status),
    failure && failure.number > (complete?.number ?? 0) && h('p', { class: 'notice critical' },
      `Backup ${failure.number} failed at `, time(failure.time), `: ${sentence(visible(failure.message))}`),
    log?.failure && h('p', { class: 'notice critical' },
      'The backup of the log failed at ', time(log.failure.time), `: ${sentence(visible(log.failure.message))}`),
    cleanupFailure && h('p', { class: 'notice warning' },
      `The cleanup of the target failed: ${sentence(visible(cleanupFailure))}`),
  ];
}

async function backups(page) {
  const { backup } = cluster.status ?? await json(['status'], { signal: page.signal });
  const { backups: all = [], spans = [] } = !backup.configured ? {}
    : await json(['backups'], { query: { timeoutMs: LIST_TIMEOUT_MS }, signal: page.signal });
  const newest = all.toSorted((a, b) => Date.parse(b.time) - Date.parse(a.time));
  const first = Math.max(0, Number(page.query.after) || 0);
  return [
    newest.length === 0 ? empty('There is no backup yet.') : table('Backups', [
      ['Backup', backup => name(backup.id)],
      ['Time', backup => time(backup.time)],
      ['Cluster', backup => name(backup.clusterName)],
      ['Size', backup => size(backup.bytes)],
      ['Added', backup => size(backup.addedBytes)],
    ], newest.slice(first, first + PAGE_SIZE)),
    pager(page, first + PAGE_SIZE < newest.length ? first + PAGE_SIZE : null),
    spans.length > 0 && [
      hint('The log reaches these times, for ', h('code', {}, 'borough restore --at'), ' and ',
        h('code', {}, 'borough rewind'), '.'),
      table('Times that the log reaches', [
        ['After backup', span => name(span.backup)],
        ['From', span => time(span.from)],
        ['To', span => time(span.to)],
        ['Moments', span => String(span.moments)],
      ], spans.toReversed()),
    ],
  ];
}

function isUnderWay({ wanted, running, complete, failure }) {
  return Boolean(running) || wanted > Math.max(complete?.number ?? 0, failure?.number ?? 0);
}

/** Returns the progress of a backup, which shows the page anew when the backup has ended. */
function progress(page, first) {
  const box = h('div');
  const show = ({ wanted, running }) => {
    update(box, h('p', { class: 'notice plain' }, `Backup ${running?.number ?? wanted} is running. `,
      running?.totalBytes > 0 && `${size(running.doneBytes)} of ${size(running.totalBytes)} are done.`));
    setTimeout(ask, PROGRESS_MS);
  };
  const ask = () => json(['backups', 'status'], { signal: page.signal })
    .then(status => (isUnderWay(status) ? show(status) : leave(page)), failure => update(box, failed(failure, ask)));
  show(first);
  return box;
}
