/**
 * Finds logic in a function that only records a call. Such a function gets a placeholder for the call's result, and no
 * choice of placeholders reveals a comparison such as {@code == 42}, or a {@code catch}. So these classes read the
 * bytecode of the methods that are on the stack when the call is recorded. They run none of it.
 *
 * <p>Threads: any. Start reading at {@link io.borough.impl.bytecode.CallPath}.
 */
package io.borough.impl.bytecode;
