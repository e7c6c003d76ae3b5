/**
 * Streams within one process: their demand, their end, and the adapters to the streams of other libraries. The streams
 * between nodes build on them, in {@code impl.stream}.
 *
 * <p>Start reading at {@code PullStream}, the base of every read stream that keeps its own demand. Threads: methods may
 * be called on any, and each class says where its handlers run.
 */
package io.borough.impl.flow;
