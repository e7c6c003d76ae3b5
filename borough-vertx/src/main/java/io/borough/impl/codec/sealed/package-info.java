/**
 * Sealed types as JSON. A <i>union</i> is a sealed interface or abstract class without a form of its own, and its
 * <i>variants</i> are the concrete classes that it permits. A value has its variant's name in the field {@code type},
 * except where the variant's own class is declared.
 *
 * <p>Threads: any. Start reading at {@code SealedTypes}.
 */
package io.borough.impl.codec.sealed;
