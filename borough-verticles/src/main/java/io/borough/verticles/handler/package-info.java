/**
 * Runs the users' request verticles beside the partitions they serve.
 *
 * <p>{@link io.borough.verticles.handler.RequestDispatcherVerticle} receives the requests for partitions that this node
 * leads, on one event loop, and passes each to the freest {@link io.borough.verticles.handler.HandlerVerticle}, which
 * handles it on its own context. {@link io.borough.verticles.handler.DeploymentRegistry} finds the handlers or actors
 * of a partition that matches a pattern.
 */
package io.borough.verticles.handler;
