/**
 * Holds the application's code that is deployed on a node, passes each request to that code, and runs request handlers
 * itself. The package {@code actor} runs the turns, and knows nothing of deployments.
 *
 * <p>Start reading at {@code RequestDispatcherVerticle}, which receives the requests for the partitions that this node
 * leads. {@code DeploymentRegistry} finds the code of a partition, and {@code HandlerRunner} passes a request to the
 * freest handler.
 *
 * <p>Threads: the dispatcher has one event loop, and any thread may use the registry. A handler runs on the context of
 * its {@code HandlerVerticle}.
 */
package io.borough.verticles.handler;
