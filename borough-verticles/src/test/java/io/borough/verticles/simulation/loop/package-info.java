/**
 * Vert.x on one thread and on virtual time. Start reading at {@link io.borough.verticles.simulation.loop.World}.
 *
 * <p>Each task runs whole and takes no time, so no task may block for another one. The seed decides how long a task
 * waits for its event loop or its worker, and with that the order of the tasks of different threads.
 */
package io.borough.verticles.simulation.loop;
