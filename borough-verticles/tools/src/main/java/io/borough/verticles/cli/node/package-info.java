/** Runs a node, and makes its certificates, tokens and class archive. Start at {@code NodeProcess}. */
package io.borough.verticles.cli.node;
