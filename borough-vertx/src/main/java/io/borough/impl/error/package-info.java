/**
 * Gives the failures of other libraries a code, and prepares failures for the application.
 *
 * <p>Threads: any. Start reading at {@code Failures}.
 */
package io.borough.impl.error;
