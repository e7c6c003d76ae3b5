/**
 * Typed services: how the methods of a Java interface become requests and replies.
 *
 * <p>Start reading at {@code ServiceInterface}. {@code ServiceProxies} is the calling side, and {@code ServiceInvoker}
 * the serving side. Threads: any. A method runs on the thread of its actor or task, and {@code AwaitedCalls} blocks its
 * caller.
 */
package io.borough.impl.service;
