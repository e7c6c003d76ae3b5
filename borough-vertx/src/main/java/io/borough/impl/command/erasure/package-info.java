/**
 * What the log and the stores hold of erasures.
 *
 * <p>Threads: any; the classes are immutable.
 */
package io.borough.impl.command.erasure;
