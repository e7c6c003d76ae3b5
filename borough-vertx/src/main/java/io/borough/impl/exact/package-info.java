/**
 * Refuses the classes and values that JSON would change. A class that loses a field is refused as a whole. Most other
 * values are proved unchanged by their classes; the rest are read back and compared.
 *
 * <p>Threads: any. Needs jackson-databind. Start reading at {@code ExactValues}.
 */
package io.borough.impl.exact;
