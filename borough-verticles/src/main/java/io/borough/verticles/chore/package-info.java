/**
 * Takes the steps of background jobs one at a time, with pauses between them.
 *
 * <p>Thread: the event loop of the verticle that owns the job. Start reading at {@code Chore}.
 */
package io.borough.verticles.chore;
