// What surrounds every page: the navigation, who is signed in, and the state of the connection.
import { access } from '../gateway/access.js';
import { cluster, connect, isDown, watch } from '../gateway/cluster.js';
import { visible } from '../text/bytes.js';
import { count, sentence } from '../text/format.js';
import { announcements } from './actions.js';
import { address, currentAddress } from './address.js';
import { badge, h, link, name, tabs, update } from './dom.js';

/** Returns the elements of the console around `main`, which stay up to date until the signal aborts. */
export function frame(pages, main, signOut, signal) {
  const navigation = h('div', { class: 'navigation' });
  const showNavigation = () => update(navigation, tabs('Pages', [...pages].map(([path, { label }]) =>
    [label, address([path]), path === currentAddress().path[0]]), 'pages'));
  window.addEventListener('hashchange', showNavigation, { signal });
  showNavigation();

  const health = h('span', { id: 'health', role: 'status' });
  const connection = h('div', { id: 'connection', role: 'alert' });
  watch(signal, () => {
    update(health, healthBadge());
    update(connection, cluster.failure && lostConnection());
    main.classList.toggle('outdated', Boolean(cluster.failure));
  });
  return [
    h('button', { class: 'skip', type: 'button', onclick: () => main.querySelector('h1').focus() }, 'Skip to the page'),
    h('header', {},
      h('span', { class: 'brand' }, h('img', { src: 'icon.svg', alt: '', width: 22, height: 22 }), 'Borough'),
      navigation,
      h('div', { class: 'session' }, health, !access.open && [
        access.name && h('span', { class: 'user', title: `Roles: ${access.roles.join(', ')}` }, name(access.name)),
        h('button', { id: 'sign-out', type: 'button', onclick: signOut }, 'Sign out'),
      ])),
    connection,
    main,
    announcements,
  ];
}

function healthBadge() {
  if (cluster.failure || !cluster.ring || !cluster.status) {
    return cluster.failure ? badge('critical', 'Disconnected') : badge('plain', 'Connecting');
  }
  const { attention } = cluster.status;
  const down = cluster.ring.nodes.some(node => isDown(node.nodeId));
  if (attention.length === 0 && !down) {
    return badge('good', 'Healthy');
  }
  const tone = attention.some(item => item.severity === 'critical') ? 'critical' : 'warning';
  return link(address([]), badge(tone, count(Math.max(1, attention.length), 'problem')));
}

function lostConnection() {
  const others = (cluster.ring?.nodes ?? [])
    .filter(node => node.nodeId !== cluster.node && node.httpPort > 0 && node.state === 'UP' && !isDown(node.nodeId));
  return h('div', { class: 'notice critical' },
    h('p', {}, h('strong', {}, 'Disconnected: '), sentence(visible(cluster.failure.message)),
      ' What you see may be out of date. ', cluster.retries && 'The console keeps trying to connect.'),
    others.length > 0 && h('p', {}, 'Every node has this console: ', others.slice(0, 5).map(node =>
      [link(consoleOf(node), hostAndPort(node, node.httpPort)), ' '])),
    !cluster.retries && h('button', { type: 'button', onclick: connect }, 'Connect again'));
}

function consoleOf(node) {
  return `${location.protocol}//${hostAndPort(node, node.httpPort)}/console/`;
}

export function hostAndPort(node, port) {
  return `${node.host.includes(':') && !node.host.startsWith('[') ? `[${node.host}]` : node.host}:${port}`;
}
