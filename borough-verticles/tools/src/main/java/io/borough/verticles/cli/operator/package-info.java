/** The commands that inspect, change, back up and measure a cluster. Start at {@code ClusterCommands}. */
package io.borough.verticles.cli.operator;
