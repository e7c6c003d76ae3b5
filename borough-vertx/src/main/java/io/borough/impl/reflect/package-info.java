/**
 * Reaches private members of other libraries, and warns of those that are closed or missing. Also tells what the
 * constructors and getters of an application's classes do with their fields.
 *
 * <p>Threads: any. Start reading at {@code VertxMember}, which lists those of Vert.x.
 */
package io.borough.impl.reflect;
