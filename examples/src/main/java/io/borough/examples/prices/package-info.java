/** Prices that are imported under a fenced lock, or polled by a singleton. */
package io.borough.examples.prices;
