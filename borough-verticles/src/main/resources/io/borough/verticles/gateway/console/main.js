// Starts the console: asks what the credentials open, and then shows the page that the address names.
import { backupsPage } from './cluster/backups.js';
import { callsPage } from './cluster/calls.js';
import { erasuresPage } from './cluster/erasures.js';
import { handlersPage } from './cluster/handlers.js';
import { nodesPage } from './cluster/nodes.js';
import { outboxesPage } from './cluster/outboxes.js';
import { overviewPage } from './cluster/overview.js';
import { runsPage } from './cluster/runs.js';
import { schedulesPage } from './cluster/schedules.js';
import { shardsPage } from './cluster/shards.js';
import { tasksPage } from './cluster/tasks.js';
import { viewPage } from './cluster/view.js';
import { viewsPage } from './cluster/views.js';
import { access, identify } from './gateway/access.js';
import { setToken, whenUnauthorized } from './gateway/api.js';
import { startWatching, stopWatching } from './gateway/cluster.js';
import { partitionPage } from './partition/partition.js';
import { searchPage } from './partition/search.js';
import { ignoreRepeats } from './ui/actions.js';
import { address, currentAddress } from './ui/address.js';
import { h, heading, link } from './ui/dom.js';
import { frame } from './ui/frame.js';
import { signInForm } from './ui/sign-in.js';
import { empty, failed } from './ui/states.js';

const PAGES = new Map([
  ['', { label: 'Cluster', show: overviewPage }],
  ['calls', { label: 'Services', show: page => (page.path[1] === 'handlers' ? handlersPage(page) : callsPage(page)) }],
  ['nodes', { label: 'Nodes', show: nodesPage }],
  ['shards', { label: 'Shards', show: shardsPage }],
  ['partitions', { label: 'Partitions', show: page => (page.path[1] ? partitionPage(page) : searchPage(page)) }],
  ['runs', { label: 'Runs', show: runsPage }],
  ['outboxes', { label: 'Outboxes', show: outboxesPage }],
  ['tasks', { label: 'Tasks', show: tasksPage }],
  ['schedules', { label: 'Schedules', show: schedulesPage }],
  ['views', { label: 'Views', show: page => (page.path[1] ? viewPage(page) : viewsPage(page)) }],
  ['backups', { label: 'Backups', show: backupsPage }],
  ['erasures', { label: 'Erasures', show: erasuresPage }],
]);

const root = document.getElementById('console');
let session = null; // aborted when the user is signed out
let visit = null; // aborted when the page is left, which ends its requests

/** Shows the console to the holder of a token, or without one to whoever the gateway admits. */
async function enter(token) {
  setToken(token);
  await identify();
  session = new AbortController();
  const main = h('main');
  root.replaceChildren(...frame(PAGES, main, () => signOut(), session.signal));
  startWatching();
  window.addEventListener('hashchange', () => show(main, true), { signal: session.signal });
  show(main, token !== null);
}

function signOut(reason) {
  visit?.abort();
  session?.abort();
  session = null;
  stopWatching();
  setToken(null);
  access.roles = [];
  document.title = 'Sign in · Borough';
  root.replaceChildren(signInForm(enter, reason));
  root.querySelector('input').focus();
}

function show(main, movesFocus) {
  visit?.abort();
  visit = new AbortController();
  const page = { ...currentAddress(), signal: visit.signal };
  const known = PAGES.get(page.path[0]);
  const focused = document.activeElement?.id;
  main.replaceChildren(...(known ? known.show(page) : unknownPage()).filter(Boolean));
  const title = main.querySelector('h1');
  document.title = `${title.textContent} · Borough`;
  if (movesFocus) {
    title.focus();
    returnFocus(main, title, focused, page.signal);
  }
}

/** Moves the focus from the title to the control that the user has just used, as soon as the new page has it too. */
function returnFocus(main, title, id, signal) {
  const look = () => id && document.activeElement === title && document.getElementById(id)?.focus();
  const changes = new MutationObserver(look);
  changes.observe(main, { childList: true, subtree: true });
  signal.addEventListener('abort', () => changes.disconnect());
  look();
}

function unknownPage() {
  return [heading('No such page'), empty('This address names no page. ', link(address([]), 'Go to the cluster'), '.')];
}

async function start() {
  try {
    await enter(null);
  } catch (failure) {
    if (failure.status === 401) {
      signOut();
    } else {
      root.replaceChildren(h('main', {}, heading('Borough'), failed(failure, start)));
    }
  }
}

whenUnauthorized(() => {
  if (session) {
    signOut('The gateway has stopped accepting your credentials. Enter a valid token to go on.');
  }
});
ignoreRepeats();
start();
