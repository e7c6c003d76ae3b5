/**
 * Keeps an application's code from serving until its schemas fit those that the cluster remembers. Start reading at
 * {@link io.borough.verticles.schema.SchemaGate}. The checks of one run of a node share one event loop.
 */
package io.borough.verticles.schema;
