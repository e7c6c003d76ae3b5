/**
 * Contexts, deadlines and mailboxes: how work crosses from one thread to another.
 *
 * <p>Thread: any. Start reading at {@code CallerContext}.
 */
package io.borough.impl.async;
