/**
 * Reaches private members of other libraries, and warns of those that are closed or missing.
 *
 * <p>Threads: any. Start reading at {@code VertxMember}, which lists those of Vert.x.
 */
package io.borough.impl.reflect;
