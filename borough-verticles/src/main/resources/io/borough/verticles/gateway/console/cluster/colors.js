// The colour of each node, by which the ring and the tables refer to each other.
import { cluster, isDown } from '../gateway/cluster.js';
import { h, name } from '../ui/dom.js';

const COLORS = 8;

/** Returns the style class of a node's colour. */
export function colorOf(nodeId) {
  const index = cluster.ring.nodes.findIndex(node => node.nodeId === nodeId);
  return isDown(nodeId) ? 'color-down' : `color-${Math.max(0, index) % COLORS}`;
}

/** Returns a node's id behind a dot of its colour. */
export function nodeLabel(nodeId) {
  return h('span', { class: `node ${colorOf(nodeId)}` }, name(nodeId));
}
