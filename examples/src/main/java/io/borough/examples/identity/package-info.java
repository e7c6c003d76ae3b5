/** A seat that knows who holds it: principals from an application's routes, and an internal method. */
package io.borough.examples.identity;
