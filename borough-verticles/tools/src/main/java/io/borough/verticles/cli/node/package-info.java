/**
 * Runs a node, and makes its certificates, tokens and class archive. Start at {@code NodeProcess}.
 *
 * <p>Threads: the command's, which blocks while a node runs on its own threads.
 */
package io.borough.verticles.cli.node;
