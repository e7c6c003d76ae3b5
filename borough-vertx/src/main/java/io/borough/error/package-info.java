/**
 * The failures that Borough reports, and what a caller may do next.
 *
 * <p>Every failure that Borough reports is a {@link io.borough.error.BoroughException} with an {@link
 * io.borough.error.ErrorCode}. The exception's class is the code's family and says what the caller may do next; the
 * code says what happened; the message holds the values. Within a node only the mistakes of calling code have a stack
 * trace: an overloaded node makes thousands of failures, and the code that makes them is not the cause. A failure gets
 * its stack trace, and the name of its call, when it leaves the API.
 *
 * <p>Threads: everything here may be used on any thread. Start reading at {@link io.borough.error.ErrorCode}.
 */
@NullMarked
package io.borough.error;

import org.jspecify.annotations.NullMarked;
