/**
 * Holds the application's code that is deployed on a node: handlers, actors, the functions of tasks, and schedules. It
 * passes each request to that code, and runs handlers and tasks itself. The package {@code actor} runs the turns, and
 * knows nothing of deployments.
 *
 * <p>Start reading at {@code RequestDispatcherVerticle}, which receives the requests for the partitions that this node
 * leads. {@code DeploymentRegistry} finds the code of a partition. {@code HandlerRunner} passes a request to the freest
 * handler, and {@code TaskCaller} makes the attempts of tasks.
 *
 * <p>Threads: the dispatcher has one event loop, and any thread may use the registries. The application's code runs on
 * the context of its {@code HandlerVerticle}, its {@code ActorVerticle} or its task's name, or on an {@code
 * AttemptThread}.
 */
package io.borough.verticles.handler;
