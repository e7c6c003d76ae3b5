/**
 * A service for the recordings and the logs of cameras, made of verticles, messages and streams.
 *
 * <p>Start reading at {@link io.borough.examples.media.MediaNode}. {@link io.borough.examples.media.MediaExample} runs
 * it on a clustered Vert.x, with three nodes that connect by sockets. Threads: the verticles run on event loops, and
 * that program on the main thread.
 */
package io.borough.examples.media;
