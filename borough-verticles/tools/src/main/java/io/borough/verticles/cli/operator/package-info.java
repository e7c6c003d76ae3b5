/**
 * The commands that inspect, change, back up and measure a cluster. Start at {@code ClusterCommands}.
 *
 * <p>Thread: the command's, which blocks.
 */
package io.borough.verticles.cli.operator;
