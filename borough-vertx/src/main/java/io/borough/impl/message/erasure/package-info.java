/**
 * The messages of erasures, and of the purges that follow them.
 *
 * <p>Threads: any.
 */
package io.borough.impl.message.erasure;
