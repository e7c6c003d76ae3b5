/**
 * Runs an application's function once to record its call of a service, which is then made as a request, a message, a
 * timer, a task or a callback. {@code FunctionCheck} finds the function on the stack, and lists the classes that may
 * stand between it and the recorder.
 *
 * <p>Threads: the caller's. Start reading at {@code CallRecorder}.
 */
package io.borough.impl.recording;
