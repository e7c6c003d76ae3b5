/**
 * Contexts, mailboxes, deadlines and back-offs: how work crosses from one thread to another, and when it is retried.
 *
 * <p>Thread: any. Start reading at {@code CallerContext}.
 */
package io.borough.impl.async;
