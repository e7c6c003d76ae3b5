package io.borough.verticles.node.stalls;

import io.borough.impl.message.StatusMessages.ThreadWork;

/**
 * One task on one thread, as a poll has found it. It equals what the next poll finds if the task is still there.
 *
 * @param kind one of the constants of {@code HeldThread}
 * @param task tells the task from the thread's other tasks; may be null
 * @param work null for code that is not deployed in Borough
 * @param partition null when it is not known
 */
record Hold(String kind, Thread thread, Object task, ThreadWork work, String partition) {}
