/**
 * A node as the API sees it: how it is created, started and stopped, and the node that only calls.
 *
 * <p>Thread: any. Start reading at {@code BoroughFactory} and {@code ClientNode}.
 */
package io.borough.impl.node;
