// Which nodes run which version of the application's actors.
import { cluster, isDown } from '../gateway/cluster.js';
import { badge, card, name } from '../ui/dom.js';
import { table } from '../ui/table.js';
import { nodeLabel } from './colors.js';

/** Returns a card with a row for each version of each pattern, or nothing when no node announces a version. */
export function versions() {
  const nodes = cluster.ring.nodes.filter(node => node.state !== 'LEFT' && !isDown(node.nodeId))
    .map(node => ({ nodeId: node.nodeId, runs: new Map(Object.entries(node.versions ?? {})) }));
  const patterns = [...new Set(nodes.flatMap(node => [...node.runs.keys()]))].sort();
  return patterns.length > 0 && card('Versions of the actors', table('Versions', [
    ['Partitions', row => name(row.pattern)],
    ['Version', row => [String(row.version || 'none'), row.older && [' ', badge('warning', 'older')]]],
    ['Runs on', row => row.nodes.map(node => [nodeLabel(node.nodeId), ' '])],
  ], patterns.flatMap(pattern => rowsOf(pattern, nodes)), row => `${row.version} ${row.pattern}`));
}

function rowsOf(pattern, nodes) {
  const versionOf = node => node.runs.get(pattern) ?? 0;
  return [...new Set(nodes.map(versionOf))].sort((a, b) => b - a).map((version, i) =>
    ({ pattern, version, older: i > 0, nodes: nodes.filter(node => versionOf(node) === version) }));
}
