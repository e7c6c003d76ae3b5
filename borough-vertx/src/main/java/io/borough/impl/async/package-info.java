/**
 * Contexts, mailboxes, clocks, deadlines and back-offs: how work crosses from one thread to another, what time it is,
 * and when work is retried.
 *
 * <p>Thread: any. Start reading at {@code CallerContext}.
 */
package io.borough.impl.async;
