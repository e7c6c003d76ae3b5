/**
 * What both the API's classes and a node need, and applications do not. The API may import this package, so nothing
 * has to become API only because another package calls it. No release pins these types, and no signature of the API
 * names them.
 *
 * <p>Threads: any.
 */
package io.borough.impl.spi;
